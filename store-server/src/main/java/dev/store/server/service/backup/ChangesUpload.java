package dev.store.server.service.backup;

import dev.store.raft.BackupSource;
import dev.store.raft.consensus.CrashLoopGuard;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.v1.BackupChanges;
import dev.store.raft.v1.BackupEntry;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.io.UncheckedIOException;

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
     * @return false if the log no longer has them
     */
    boolean upload(Keyspace.AppliedState state, long timeMs) throws IOException {
        long last = state.position().index();
        try {
            if (!source.readLog(next, state.position(), this::add)) {
                return false;
            }
            pending.setStateHash(state.hash());
            write(last, timeMs, state.revision());
            return true;
        } catch (UncheckedIOException e) {
            throw new IOException(Failures.describe(e), e);
        } finally {
            clear();
        }
    }

    private void add(BackupEntry entry) {
        try {
            if (pendingBytes >= Target.PART_BYTES) {
                write(entry.getIndex() - 1, 0, 0);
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

    private void write(long last, long timeMs, long revision) throws IOException {
        uploadedBytes += archive.write(
                new ChangesName(next, last, timeMs, revision, 0).name(),
                pending.build().toByteArray());
        next = last + 1;
        clear();
    }

    private void clear() {
        pending.clear();
        pendingBytes = 0;
    }
}
