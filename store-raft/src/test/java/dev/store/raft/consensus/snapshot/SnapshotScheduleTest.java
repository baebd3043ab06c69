package dev.store.raft.consensus.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.ratis.log.LogMemory;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a snapshot is due. */
class SnapshotScheduleTest implements SnapshotSchedule.Progress {
    private long entries;
    private int snapshots;

    @Test
    void smallEntriesTriggerASnapshotBeforeTheirIndexFillsTheHeap(@TempDir Path directory) {
        SnapshotSchedule schedule = new SnapshotSchedule(
                ReplicaOptions.Storage.DEFAULT,
                new LogMemory(128 << 20),
                new SnapshotStore(directory, new RocksFormat(directory), damage -> {}),
                request -> {
                    snapshots++;
                    return new CompletableFuture<>();
                },
                this);
        entries = 10_000;
        schedule.check();
        assertThat(snapshots).isZero();

        entries = 20_000;
        schedule.check();
        assertThat(snapshots).isOne();
    }

    @Override
    public long bytesApplied() {
        return 43 * entries;
    }

    @Override
    public long appliedIndex() {
        return entries - 1;
    }

    @Override
    public void flush() {}
}
