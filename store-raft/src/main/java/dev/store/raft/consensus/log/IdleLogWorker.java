package dev.store.raft.consensus.log;

import dev.store.raft.consensus.internals.RatisInternals;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.DataBlockingQueue;

/**
 * Wakes Ratis' log writer at shutdown. Ratis 3.3.0 only sets a flag and joins the thread, which reads the flag after it
 * has waited a second for its next task (SegmentedRaftLogWorker.close).
 */
public final class IdleLogWorker {
    private final ExecutorService thread;
    private final ReentrantLock queueLock;
    private final Condition notEmpty;

    public IdleLogWorker(RaftLog log) {
        Object worker = RatisInternals.read(log, SegmentedRaftLog.class, "fileLogWorker");
        Object queue = RatisInternals.read(worker, worker.getClass(), "queue");
        this.thread = (ExecutorService) RatisInternals.read(worker, worker.getClass(), "workerThreadExecutor");
        this.queueLock = (ReentrantLock) RatisInternals.read(queue, DataBlockingQueue.class, "lock");
        this.notEmpty = (Condition) RatisInternals.read(queue, DataBlockingQueue.class, "notEmpty");
    }

    /**
     * Interrupts the writer if Ratis has told it to stop and it waits on its empty queue. The interrupt cannot hit a write:
     * the writer needs the queue's lock to leave its wait, and the closed log gives it no further task.
     */
    public void wakeIfStopping() {
        queueLock.lock();
        try {
            if (thread.isShutdown() && queueLock.hasWaiters(notEmpty)) {
                thread.shutdownNow();
            }
        } finally {
            queueLock.unlock();
        }
    }
}
