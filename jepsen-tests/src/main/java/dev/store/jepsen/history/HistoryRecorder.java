package dev.store.jepsen.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Records a history during a run. Thread-safe. Events are in real-time order, because an invocation is recorded before
 * the request is sent, and a completion after the response has arrived.
 */
public final class HistoryRecorder {
    private final List<Op> ops = new ArrayList<>();
    private final List<HistoryRecorder> children = new CopyOnWriteArrayList<>();
    private final long startNanos;
    private final AtomicLong nextProcess;

    /** Starts an empty history. */
    public HistoryRecorder() {
        this(System.nanoTime(), new AtomicLong());
    }

    private HistoryRecorder(long startNanos, AtomicLong nextProcess) {
        this.startNanos = startNanos;
        this.nextProcess = nextProcess;
    }

    /** Creates a child history with the same clock. It gets its own events and all later events of this recorder. */
    public HistoryRecorder child() {
        HistoryRecorder child = new HistoryRecorder(startNanos, nextProcess);
        children.add(child);
        return child;
    }

    /** Creates a logical process, for use by one thread. */
    public Worker worker() {
        return new Worker(this, freshProcess());
    }

    /** Nanoseconds since the start of the history. */
    public long nanos() {
        return System.nanoTime() - startNanos;
    }

    /** The number of events of this type so far. */
    public synchronized long count(OpType type) {
        return ops.stream().filter(op -> op.type() == type).count();
    }

    /** The history so far. */
    public synchronized History history() {
        return new History(ops);
    }

    private long freshProcess() {
        return nextProcess.getAndIncrement();
    }

    private void add(long process, OpType type, String f, @Nullable Object value, Map<String, Object> extra) {
        append(process, type, f, value, extra);
        children.forEach(child -> child.append(process, type, f, value, extra));
    }

    private synchronized void append(
            long process, OpType type, String f, @Nullable Object value, Map<String, Object> extra) {
        ops.add(new Op(ops.size(), System.nanoTime() - startNanos, process, type, f, value, extra));
    }

    /** Records the operations of one thread. As in Jepsen, it takes a new process number after an unknown outcome. */
    public static final class Worker {
        private final HistoryRecorder recorder;
        private long process;
        private String f = "";
        private @Nullable Object argument;

        private Worker(HistoryRecorder recorder, long process) {
            this.recorder = recorder;
            this.process = process;
        }

        /** Records an invocation. */
        public void invoke(String what, @Nullable Object value, Map<String, Object> extra) {
            f = what;
            argument = value;
            recorder.add(process, OpType.INVOKE, what, value, extra);
        }

        /** Records that the operation succeeded. */
        public void ok(@Nullable Object value, Map<String, Object> extra) {
            recorder.add(process, OpType.OK, f, value, extra);
        }

        /** Records that the operation definitely had no effect. */
        public void fail(String error, Map<String, Object> extra) {
            recorder.add(process, OpType.FAIL, f, argument, with(extra, error));
        }

        /** Records that the outcome is unknown. */
        public void info(String error, Map<String, Object> extra) {
            recorder.add(process, OpType.INFO, f, argument, with(extra, error));
            process = recorder.freshProcess();
        }

        private static Map<String, Object> with(Map<String, Object> extra, String error) {
            Map<String, Object> all = new java.util.HashMap<>(extra);
            all.put("error", error);
            return all;
        }
    }
}
