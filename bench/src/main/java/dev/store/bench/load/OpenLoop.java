package dev.store.bench.load;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * An open-loop load generator: it starts operations at a fixed rate without waiting for earlier ones, as long as a
 * client is idle.
 */
final class OpenLoop implements LoadLoop {
    /**
     * The minimum sleep of the pacer. Operations that become due meanwhile start together, each timed from its due
     * time.
     */
    private static final long SLEEP_NANOS = 50_000;

    private final Operation operation;
    private final LoadPlan plan;
    private final LatencyRecorder timings;
    private final AtomicInteger inFlight = new AtomicInteger();
    private volatile boolean stopped;

    OpenLoop(Operation operation, LoadPlan plan, LatencyRecorder timings) {
        this.operation = operation;
        this.plan = plan;
        this.timings = timings;
    }

    @Override
    public void start() {
        ArrivalSchedule arrivals = new ArrivalSchedule(plan.rate(), plan.clients(), System.nanoTime());
        Thread pacer = new Thread(() -> pace(arrivals), "bench-pacer");
        pacer.setDaemon(true);
        pacer.start();
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public int inFlight() {
        return inFlight.get();
    }

    private void pace(ArrivalSchedule arrivals) {
        while (!stopped) {
            startDue(arrivals);
            LockSupport.parkNanos(Math.max(SLEEP_NANOS, arrivals.nextDueNanos() - System.nanoTime()));
        }
    }

    private void startDue(ArrivalSchedule arrivals) {
        ArrivalSchedule.Due due = arrivals.take(System.nanoTime());
        while (due != null && !stopped) {
            inFlight.incrementAndGet();
            operation.start(due.client(), new Started(arrivals, due));
            due = arrivals.take(System.nanoTime());
        }
    }

    private final class Started implements Operation.Callback {
        private final ArrivalSchedule arrivals;
        private final ArrivalSchedule.Due due;

        Started(ArrivalSchedule arrivals, ArrivalSchedule.Due due) {
            this.arrivals = arrivals;
            this.due = due;
        }

        @Override
        public void succeeded() {
            timings.succeeded(System.nanoTime() - due.dueNanos());
            ended();
        }

        @Override
        public void failed(String code) {
            timings.failed(code);
            ended();
        }

        private void ended() {
            inFlight.decrementAndGet();
            arrivals.release(due.client());
            // Start the operations that became due while every client was busy, without waiting for the pacer.
            startDue(arrivals);
        }
    }
}
