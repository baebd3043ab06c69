package dev.store.server.backup;

import dev.store.raft.BackupSource;
import dev.store.raft.consensus.recovery.CrashLoopGuard;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.v1.BackupChanges;
import dev.store.raft.v1.BackupEntry;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Consumer;

/** Copies the committed log into an archive, from a given index on. After a failure, it continues behind its last object. */
final class ChangesUpload {

    private final Archive archive;
    private final BackupSource source;
    private final String stepOver;
    private final BackupChanges.Builder pending = BackupChanges.newBuilder();
    private int pendingBytes;
    private long next;
    private long uploadedBytes;

    /** @param stepOver the value of {@code raft.step-over} */
    ChangesUpload(Archive archive, BackupSource source, String stepOver, long next) {
        this.archive = archive;
        this.source = source;
        this.stepOver = stepOver;
        this.next = next;
    }

    /** The first index that the archive lacks. */
    long next() {
        return next;
    }

    long uploadedBytes() {
        return uploadedBytes;
    }

    /**
     * Uploads the entries up to a state.
     *
     * @param timeMs the state includes every write that was acknowledged by this time
     * @return the name of the last object; empty if the log no longer has the entries
     */
    Optional<String> upload(Keyspace.AppliedState state, long timeMs) throws IOException {
        long last = state.position().index();
        if (!collect(state.position(), last, name -> {})) {
            return Optional.empty();
        }
        pending.setStateHash(state.hash());
        return Optional.of(write(last, timeMs, state.revision()));
    }

    /**
     * Uploads the entries up to an earlier index again.
     *
     * @param written receives the name of each object
     * @return false if the log no longer has the entries
     */
    boolean repeat(long last, Consumer<String> written) throws IOException {
        if (!collect(source.applied().position(), last, written)) {
            return false;
        }
        written.accept(write(last, 0, 0));
        return true;
    }

    /** Writes all full objects, and leaves the remaining entries pending. */
    private boolean collect(LogPosition applied, long last, Consumer<String> written) throws IOException {
        clear();
        try {
            return source.readLog(next, applied, entry -> {
                if (entry.getIndex() <= last) {
                    add(entry, written);
                }
            });
        } catch (UncheckedIOException e) {
            throw new IOException(Failures.describe(e), e);
        }
    }

    private void add(BackupEntry entry, Consumer<String> written) {
        try {
            if (pendingBytes >= Target.PART_BYTES) {
                written.accept(write(entry.getIndex() - 1, 0, 0));
            }
            pending.addEntries(asApplied(entry));
            pendingBytes += entry.getSerializedSize();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A restore must skip the commands that the members have skipped. */
    private BackupEntry asApplied(BackupEntry entry) throws IOException {
        if (stepOver.isEmpty()) {
            return entry;
        }
        LogBatch batch = LogBatch.parseFrom(entry.getBatch());
        return stepOver.equals(CrashLoopGuard.name(new LogPosition(entry.getTerm(), entry.getIndex()), batch))
                ? entry.toBuilder()
                        .setBatch(batch.toBuilder().clearCommands().build().toByteString())
                        .build()
                : entry;
    }

    private String write(long last, long timeMs, long revision) throws IOException {
        String name = new ChangesName(next, last, timeMs, revision, 0).name();
        uploadedBytes += archive.write(name, pending.build().toByteArray());
        next = last + 1;
        clear();
        return name;
    }

    private void clear() {
        pending.clear();
        pendingBytes = 0;
    }
}
