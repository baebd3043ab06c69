package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Checks mutual exclusion: a lock or semaphore never has too many holders, and its fencing tokens increase.
 *
 * <p>All operations have the lock as their key. A successful {@code lock} has the field {@code token}. The token is the
 * argument of {@code unlock}, and of {@code lost-lock}, which records that the holder died or was notified of a
 * possible loss. If the lease is not renewed, the {@code lock} invocation also has {@code lease-sent} (when the lease
 * was requested, in nanoseconds of the history) and {@code ttl} (in ms).
 *
 * <p>A client counts as a holder from the grant until it unlocks or its lease can first expire. Store guarantees that
 * interval and no more.
 */
public final class MutualExclusionChecker {
    /** How long after the expiry of its lease a holder on a busy machine may record the loss. */
    private static final long NOTIFICATION_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int permits;

    /** Creates a checker for locks with this maximum number of concurrent holders. */
    public MutualExclusionChecker(int permits) {
        this.permits = permits;
    }

    private record Hold(long fromNanos, long untilNanos, Operation lock) {}

    /** Checks all locks in a history. */
    public Verdict check(List<Operation> calls) {
        Map<String, List<Operation>> byLock = new TreeMap<>();
        for (Operation call : calls) {
            if (call.f().equals("lock") || ends(call)) {
                byLock.computeIfAbsent(call.key(), key -> new ArrayList<>()).add(call);
            }
        }
        List<String> problems = new ArrayList<>();
        byLock.values().forEach(events -> {
            overlaps(holds(events), problems);
            tokens(events, problems);
        });
        return Verdict.of("holders", problems);
    }

    private static boolean ends(Operation call) {
        return call.f().equals("unlock") || call.f().equals("lost-lock");
    }

    private static List<Hold> holds(List<Operation> events) {
        Map<Object, Long> ends = new HashMap<>();
        for (Operation call : events) {
            if (ends(call) && call.argument() != null) {
                long late = call.f().equals("lost-lock") ? NOTIFICATION_DELAY_NANOS : 0;
                ends.merge(call.argument(), call.begin().time() - late, Math::min);
            }
        }
        List<Hold> holds = new ArrayList<>();
        for (Operation call : events) {
            if (call.f().equals("lock") && call.outcome() == OpType.OK && call.end() != null) {
                long until = Math.min(leaseEnd(call), ends.getOrDefault(call.number("token"), Long.MAX_VALUE));
                if (until > call.end().time()) {
                    holds.add(new Hold(call.end().time(), until, call));
                }
            }
        }
        holds.sort(Comparator.comparingLong(Hold::fromNanos));
        return holds;
    }

    /** The earliest time at which a lock's lease may expire, or {@code Long.MAX_VALUE} if it is renewed. */
    private static long leaseEnd(Operation lock) {
        return lock.begin().extra().containsKey("ttl")
                ? field(lock, "lease-sent") + TimeUnit.MILLISECONDS.toNanos(field(lock, "ttl"))
                : Long.MAX_VALUE;
    }

    private void overlaps(List<Hold> holds, List<String> problems) {
        PriorityQueue<Hold> holding = new PriorityQueue<>(Comparator.comparingLong(Hold::untilNanos));
        for (Hold hold : holds) {
            while (!holding.isEmpty() && holding.peek().untilNanos() <= hold.fromNanos()) {
                holding.poll();
            }
            holding.add(hold);
            if (holding.size() > permits) {
                problems.add(holding.size() + " holders at once (expected: at most " + permits + "): "
                        + holding.stream().map(Hold::lock).toList());
            }
        }
    }

    /** Checks that tokens are unique, and that a lock requested after another was granted has a greater token. */
    private static void tokens(List<Operation> events, List<String> problems) {
        Map<Long, Operation> owners = new HashMap<>();
        List<Operation> granted = events.stream()
                .filter(call -> call.f().equals("lock") && call.outcome() == OpType.OK)
                .toList();
        for (Operation call : granted) {
            Operation other = owners.put(call.number("token"), call);
            if (other != null) {
                problems.add("one token for two holders: " + other + " and " + call);
            }
        }
        List<Operation> byEnd = new ArrayList<>(granted);
        byEnd.sort(Comparator.comparingLong(Operation::endIndex));
        int next = 0;
        Operation greatest = null;
        for (Operation call : granted) {
            for (;
                    next < byEnd.size()
                            && byEnd.get(next).endIndex() < call.begin().index();
                    next++) {
                if (greatest == null || byEnd.get(next).number("token") > greatest.number("token")) {
                    greatest = byEnd.get(next);
                }
            }
            if (greatest != null && greatest.number("token") > call.number("token")) {
                problems.add("a token is lower than one that was granted before it was requested: " + greatest + " and "
                        + call);
            }
        }
    }

    private static long field(Operation call, String name) {
        return call.begin().extra().get(name) instanceof Long number ? number : 0;
    }
}
