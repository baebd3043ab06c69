package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A regression test for a deadlock of Ratis when a member shuts down. */
@Timeout(60)
class ShutdownDeadlockTest {
    @TempDir
    Path directory;

    /** Joining that thread while holding the lock may deadlock, because the thread takes the same lock. */
    @Test
    void theEvictionThreadIsStoppedWithoutHoldingTheLogLock() {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.putWithRetries("n1", "k", "v");
            RaftServer.Division division = cluster.replica("n1").core().raft.division();
            Thread evicts = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith(division.getMemberId() + "-cacheEviction"))
                    .findAny()
                    .orElseThrow();

            CompletableFuture<Void> stopped;
            try (AutoCloseableLock held = ((RaftLogBase) division.getRaftLog()).writeLock()) {
                stopped = CompletableFuture.runAsync(() -> cluster.stop("n1"));
                Cluster.await("the exit of " + evicts.getName(), () -> !evicts.isAlive());
            }
            stopped.join();

            cluster.restart("n1");
            cluster.putWithRetries("n1", "other", "w");
            assertThat(cluster.read("n1", "k")).isEqualTo("v");
        }
    }
}
