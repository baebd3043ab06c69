package dev.store.server.kernel.admission;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queue in which new connections and subscriptions wait. An event loop starts a portion of them in each turn, and in between serves
 * everything that has arrived on its connections, such as heartbeats. The pace is therefore as fast as the loop can go, and falls when the
 * loop has other work. Thread-safe; the callers bound the number of waiting tasks.
 */
public final class AdmissionQueue {
    private static final long BLOCKED_NANOS = Duration.ofMillis(2).toNanos();

    /** After a longer turn the portion is halved, and after a shorter one it grows. */
    private static final long LONG_TURN_NANOS = Duration.ofMillis(25).toNanos();

    /** Subscriptions wait for connections, which bring the heartbeats. This limit keeps a flood of connections from starving them. */
    private static final long LONGEST_YIELD_NANOS = Duration.ofSeconds(10).toNanos();

    /** What waits. Each kind has a portion of its own, so that a blocked one delays no other. */
    public enum Kind {
        /** A connection to the client port, before its TLS handshake. */
        CONNECTION(32, 64, Duration.ofSeconds(10)),
        /** A connection on its way to the HTTP server. */
        HTTP_CONNECTION(16, 16, Duration.ofSeconds(1)),
        /** A call that streams changes. */
        SUBSCRIPTION(4, 128, Duration.ofDays(1));

        private final int minPerTurn;
        private final int maxPerTurn;

        /** After this wait, the oldest client has probably timed out, and the newest goes first. Otherwise all would time out. */
        private final long timeoutNanos;

        Kind(int minPerTurn, int maxPerTurn, Duration timeout) {
            this.minPerTurn = minPerTurn;
            this.maxPerTurn = maxPerTurn;
            this.timeoutNanos = timeout.toNanos();
        }
    }

    private record Place(EventLoop loop, Kind kind) {}

    /** Sources take turns, so that one with thousands of tasks delays no other: each task of a source is in a later round. */
    private record Task(
            long round, long number, long sinceNanos, Object source, BooleanSupplier blocked, Runnable start) {}

    private final LongSupplier nanoClock;
    private final Map<Place, Line> lines = new ConcurrentHashMap<>();

    public AdmissionQueue(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Whether the caller, which runs on the loop, may start one task at once. Otherwise it must call {@link #add}. */
    public boolean tryStart(EventLoop loop, Kind kind) {
        return line(loop, kind).tryStart();
    }

    /**
     * Runs a task in a later turn of a loop.
     *
     * @param blocked whether a later stage of the work has a backlog, so that the task may not start
     * @return the action that drops the task, if it still waits
     */
    public Runnable add(EventLoop loop, Kind kind, Object source, BooleanSupplier blocked, Runnable start) {
        return line(loop, kind).add(source, blocked, start);
    }

    /** How long the first task of a kind has waited, in ns; negative if none waits. */
    long longestWaitNanos(Kind kind) {
        return lines.values().stream()
                .filter(line -> line.kind == kind)
                .mapToLong(Line::firstWaitNanos)
                .max()
                .orElse(-1);
    }

    private Line line(EventLoop loop, Kind kind) {
        return lines.computeIfAbsent(new Place(loop, kind), place -> new Line(loop, kind));
    }

    /** The tasks of one kind for one event loop. Guarded by itself. */
    private final class Line {
        private final EventLoop loop;
        private final Kind kind;
        private final NavigableSet<Task> tasks =
                new TreeSet<>(Comparator.comparingLong(Task::round).thenComparingLong(Task::number));
        private final Map<Object, Integer> tasksOfSource = new HashMap<>();
        private long round;
        private long added;
        private int perTurn;
        private int started;
        private long turnStartNanos;
        private boolean scheduled;

        Line(EventLoop loop, Kind kind) {
            this.loop = loop;
            this.kind = kind;
            this.perTurn = kind.minPerTurn;
        }

        synchronized boolean tryStart() {
            if (!tasks.isEmpty() || started >= perTurn || yields()) {
                return false;
            }
            started++;
            scheduleTurn(0);
            return true;
        }

        synchronized Runnable add(Object source, BooleanSupplier blocked, Runnable start) {
            int ahead = tasksOfSource.merge(source, 1, Integer::sum) - 1;
            Task task = new Task(round + ahead, added++, nanoClock.getAsLong(), source, blocked, start);
            tasks.add(task);
            scheduleTurn(0);
            return () -> remove(task);
        }

        private synchronized void remove(Task task) {
            if (tasks.remove(task)) {
                tasksOfSource.computeIfPresent(task.source, (source, count) -> count == 1 ? null : count - 1);
            }
        }

        synchronized long firstWaitNanos() {
            return tasks.isEmpty() ? -1 : nanoClock.getAsLong() - tasks.first().sinceNanos;
        }

        private boolean yields() {
            return kind == Kind.SUBSCRIPTION
                    && firstWaitNanos() < LONGEST_YIELD_NANOS
                    && line(loop, Kind.CONNECTION).firstWaitNanos() >= LONG_TURN_NANOS;
        }

        private void scheduleTurn(long delayNanos) {
            if (!scheduled) {
                scheduled = true;
                turnStartNanos = nanoClock.getAsLong();
                // Unlike a plain task, a scheduled one runs only after the loop has polled its sockets again.
                var _ = loop.schedule(this::turn, delayNanos, TimeUnit.NANOSECONDS);
            }
        }

        private void turn() {
            beginTurn();
            for (Task task = next(); task != null; task = next()) {
                task.start.run();
            }
        }

        private synchronized void beginTurn() {
            scheduled = false;
            started = 0;
            perTurn = nanoClock.getAsLong() - turnStartNanos > LONG_TURN_NANOS
                    ? Math.max(kind.minPerTurn, perTurn / 2)
                    : Math.min(kind.maxPerTurn, perTurn + kind.minPerTurn);
        }

        /** Takes the next task of this turn; null if the turn is over. */
        private synchronized @Nullable Task next() {
            if (tasks.isEmpty() || started >= perTurn) {
                return null;
            }
            Task task = firstWaitNanos() < kind.timeoutNanos ? tasks.first() : tasks.last();
            boolean blocked = task.blocked.getAsBoolean() || yields();
            scheduleTurn(blocked ? BLOCKED_NANOS : 0);
            if (blocked) {
                return null;
            }
            remove(task);
            round = Math.max(round, task.round);
            started++;
            return task;
        }
    }
}
