package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.internals.RatisInternals;
import dev.store.raft.consensus.log.IdleLogWorker;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Regression tests for a deadlock and a delay of Ratis when a member shuts down. */
@Timeout(60)
class ShutdownDeadlockTest {
    @TempDir
    Path directory;

    /** Joining that thread while holding the lock may deadlock, because the thread takes the same lock. */
    @Test
    void theEvictionThreadIsStoppedWithoutHoldingTheLogLock() {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.putWithRetries("n1", "k", "v");
            RaftServer.Division division = cluster.replica("n1").core().raft().division();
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

    @Test
    void theIdleLogWriterIsWokenOnlyAfterItWasToldToStop() {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.putWithRetries("n1", "k", "v");
            RaftLog log = cluster.replica("n1").core().raft().division().getRaftLog();
            Object worker = RatisInternals.read(log, log.getClass(), "fileLogWorker");
            var thread = (ExecutorService) RatisInternals.read(worker, worker.getClass(), "workerThreadExecutor");
            IdleLogWorker writer = new IdleLogWorker(log);

            writer.wakeIfStopping();
            cluster.put("n1", "k", "w");

            // Ratis' own flag stays unset, so only the wake-up can end the writer.
            thread.shutdown();
            Cluster.await("the exit of the writer", () -> {
                writer.wakeIfStopping();
                return thread.isTerminated();
            });
        }
    }
}
