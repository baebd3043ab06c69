package dev.store.server.core.admission;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Starts a limited amount of new work in each turn of an event loop. Between two portions the loop serves everything that has arrived on its
 * connections, such as heartbeats. The pace is therefore as fast as the loop can go, and falls when the loop has other work.
 *
 * <p>Used only on its event loop. The caller bounds the number of waiting tasks.
 */
public final class Pacer {
    private static final long BLOCKED_NANOS = Duration.ofMillis(2).toNanos();

    /** After a longer turn the portion is halved, and after a shorter one it grows. */
    private static final long LONG_TURN_NANOS = Duration.ofMillis(25).toNanos();

    private final EventLoop loop;
    private final int minPerTurn;
    private final int maxPerTurn;
    private final BooleanSupplier blocked;

    /** The waiting tasks of each source. Sources take turns, so that one with thousands of tasks delays no other. */
    private final Map<Object, Queue<Runnable>> waiting = new LinkedHashMap<>();

    private int perTurn;
    private long turnStartNanos;
    private int started;
    private boolean scheduled;

    /** @param blocked whether a later stage of the work has a backlog, so that nothing may start */
    public Pacer(EventLoop loop, int minPerTurn, int maxPerTurn, BooleanSupplier blocked) {
        this.loop = loop;
        this.minPerTurn = minPerTurn;
        this.maxPerTurn = maxPerTurn;
        this.perTurn = minPerTurn;
        this.blocked = blocked;
    }

    /** Whether the caller may start one task at once. Otherwise it must call {@link #enqueue}. */
    public boolean tryStart() {
        if (!waiting.isEmpty() || started >= perTurn || blocked.getAsBoolean()) {
            return false;
        }
        started++;
        scheduleTurn();
        return true;
    }

    /** Runs a task in a later turn. */
    public void enqueue(Object source, Runnable task) {
        waiting.computeIfAbsent(source, first -> new ArrayDeque<>(1)).add(task);
        scheduleTurn();
    }

    /** Drops a task, if it still waits. */
    public void cancel(Object source, Runnable task) {
        Queue<Runnable> tasks = waiting.get(source);
        if (tasks != null && tasks.remove(task) && tasks.isEmpty()) {
            waiting.remove(source);
        }
    }

    private void scheduleTurn() {
        if (!scheduled) {
            scheduled = true;
            turnStartNanos = System.nanoTime();
            // Unlike a plain task, a task that another one schedules runs only after the loop has polled its sockets
            // again.
            var unused = loop.schedule(this::turn, blocked.getAsBoolean() ? BLOCKED_NANOS : 0, TimeUnit.NANOSECONDS);
        }
    }

    private void turn() {
        scheduled = false;
        started = 0;
        perTurn = System.nanoTime() - turnStartNanos > LONG_TURN_NANOS
                ? Math.max(minPerTurn, perTurn / 2)
                : Math.min(maxPerTurn, perTurn + minPerTurn);
        if (!waiting.isEmpty()) {
            scheduleTurn();
        }
        while (!waiting.isEmpty() && started < perTurn && !blocked.getAsBoolean()) {
            Object source = waiting.keySet().iterator().next();
            Queue<Runnable> tasks = Objects.requireNonNull(waiting.remove(source));
            Runnable task = tasks.remove();
            if (!tasks.isEmpty()) {
                waiting.put(source, tasks);
            }
            started++;
            task.run();
        }
    }
}
