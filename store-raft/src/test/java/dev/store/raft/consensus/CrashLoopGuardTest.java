package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.raft.consensus.recovery.CrashLoopGuard;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.EntryGuard;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.LogBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link CrashLoopGuard}. */
class CrashLoopGuardTest {
    private static final LogBatch DEADLY = batch("deadly", 1_002);

    @TempDir
    Path directory;

    private final List<String> warnings = new ArrayList<>();

    @Test
    void anEntryThatCrashedTheProcessIsNamedWhenItIsAppliedAgain() {
        String name = CrashLoopGuard.name(new LogPosition(1, 2), DEADLY);
        assertThat(name).isEqualTo("2@1002");
        for (int start = 0; start < 3; start++) {
            assertThatThrownBy(() -> replay(guard(""))).isInstanceOf(OutOfMemoryError.class);
        }
        assertThat(warnings).hasSize(2);
        assertThat(warnings.get(0))
                .contains("log entry " + name + " again", "crashed while applying it last time", "deadly");
        assertThat(warnings.get(1)).contains("crashed while applying it the last 2 times");
    }

    @Test
    void membersThatSkipAnEntryContinueWithTheSameState() {
        StoredKeyspace first = replay(guard("2@1002"));
        StoredKeyspace second = replay(new CrashLoopGuard(directory.resolve("other"), "2@1002", warnings::add));

        assertThat(first.revision()).isEqualTo(2);
        assertThat(first.applied().index()).isEqualTo(3);
        assertThat(first.stats().stateHash()).isEqualTo(second.stats().stateHash());
    }

    @Test
    void nothingIsNamedAfterAnEntryThatWasApplied() {
        replay(guard("2@1002"));
        replay(guard("2@1002"));
        assertThat(warnings).hasSize(2).allMatch(line -> line.contains("is skipped"));
    }

    @Test
    void anEntryOfAnotherLogWithTheSameIndexIsApplied() {
        assertThatThrownBy(() -> replay(guard("2@1003"))).isInstanceOf(OutOfMemoryError.class);
    }

    private CrashLoopGuard guard(String steppedOver) {
        return new CrashLoopGuard(directory.resolve("applying"), steppedOver, warnings::add);
    }

    private static StoredKeyspace replay(EntryGuard guard) {
        StoredKeyspace keyspace = StoredKeyspace.open(
                new MemoryStore(),
                new StoredKeyspace.Observers(
                        new CrashingListener(), LeaseObserver.NONE, Runnable::run, failure -> {}, guard));
        keyspace.apply(new LogPosition(1, 1), batch("a", 1_001));
        keyspace.apply(new LogPosition(1, 2), DEADLY);
        keyspace.apply(new LogPosition(1, 3), batch("b", 1_003));
        return keyspace;
    }

    private static LogBatch batch(String key, long wallTimeMs) {
        return LogBatch.newBuilder()
                .setWallTimeMs(wallTimeMs)
                .addCommands(Command.newBuilder()
                        .setNamespace("default")
                        .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key))))
                .build();
    }

    /** Simulates a process that runs out of memory on one key. */
    private record CrashingListener() implements AppliedListener {
        @Override
        public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {
            if (revisions.stream()
                    .flatMap(revision -> revision.events().stream())
                    .anyMatch(event -> event.scopedKey().toStringUtf8().endsWith("deadly"))) {
                throw new OutOfMemoryError("test");
            }
        }

        @Override
        public void onSnapshotInstalled(long currentRevision, long compactRevision) {}
    }
}
