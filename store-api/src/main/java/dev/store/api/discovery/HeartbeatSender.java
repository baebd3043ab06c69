package dev.store.api.discovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Limits;
import dev.store.api.client.Backoff;
import dev.store.api.client.Calls;
import dev.store.api.client.Outage;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.HeartbeatResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Sends the heartbeats of all instances of a client in one namespace. Heartbeats that are due, or nearly due, are
 * batched into one message on one stream. If the stream fails or is unresponsive, the sender switches to another
 * member. After an {@link Outage}, it first waits for the member that it has reached.
 */
final class HeartbeatSender {
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(50), Duration.ofSeconds(1));
    private static final long SHORTEST_WAIT_MS = 20;
    private static final long LONGEST_WAIT_MS = 5_000;
    private static final long MIN_TIMEOUT_MS = 500;
    /**
     * The response timeout is the TTL divided by this. A heartbeat is due after a third of the TTL, so several members
     * can be tried.
     */
    private static final int TIMEOUTS_PER_TTL = 9;

    /**
     * After this many failures in a row, the trouble is not one member's, and the timeout is a third of the TTL. Otherwise each client
     * would connect to every member of a cluster that is busy with their reconnects.
     */
    private static final int CLUSTER_FAILURES = 3;

    /**
     * Caps the interval, so that an instance with a long TTL soon notices if a cluster restored from a backup does not
     * know it.
     */
    private static final long LONGEST_INTERVAL_NANOS = 30_000_000_000L;

    /**
     * How a stream was opened. A busy member counts a heartbeat however late it responds, but may leave a new connection waiting, and a
     * round of such members outlasts a TTL. So after {@link #CLUSTER_FAILURES}, a fallback follows each attempt that had to connect.
     */
    private enum Attempt {
        /** The member has its turn, and the client is connected to it. */
        CONNECTED,
        /** The member has its turn, and the client must connect first. */
        CONNECTING,
        /** On any established connection, and with the short timeout, because that member may hang. */
        FALLBACK,
        /** At the member that the client waits for after an outage. The timeout lasts at least until the end of that wait. */
        AWAITING
    }

    private record Sent(List<RegisteredInstance> instances, long atNanos) {}

    private final Calls calls;
    private final Object lock = new Object();

    /** The time of the next heartbeat of each registered instance. */
    @GuardedBy("lock")
    private final Map<RegisteredInstance, Long> dueNanos = new LinkedHashMap<>();

    /** The messages of the current stream that have no response yet. Responses arrive in this order. */
    @GuardedBy("lock")
    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();

    /** The current stream; null until the next heartbeat opens one. */
    @GuardedBy("lock")
    private Calls.@Nullable Stream<HeartbeatRequest> stream;

    /** Identifies the current stream, so that late callbacks of earlier ones are ignored; null between streams. */
    @GuardedBy("lock")
    private @Nullable Object streamToken;

    /** Cancels the timer of the next run. */
    @GuardedBy("lock")
    private Runnable cancelWake = () -> {};

    /** The end of the backoff. Nothing is sent before it. */
    @GuardedBy("lock")
    private long pausedUntilNanos = System.nanoTime();

    /** The streams that have ended since the last message, for the backoff. */
    @GuardedBy("lock")
    private int failures;

    /** The members that were tried since the last response. */
    @GuardedBy("lock")
    private final List<String> tried = new ArrayList<>();

    @GuardedBy("lock")
    private Attempt attempt = Attempt.CONNECTED;

    /** Jitter factor of the response timeout, so that the clients of a failed member do not all fail over at once. */
    @GuardedBy("lock")
    private double jitter = nextJitter();

    HeartbeatSender(Calls calls) {
        this.calls = calls;
    }

    /** @param sentNanos when the registration was first sent; its lease may have started then, however late the response came */
    void add(RegisteredInstance instance, long sentNanos) {
        synchronized (lock) {
            dueNanos.put(instance, sentNanos + interval(instance));
        }
        beat();
    }

    void remove(RegisteredInstance instance) {
        synchronized (lock) {
            dueNanos.remove(instance);
        }
    }

    private static double nextJitter() {
        return 0.75 + ThreadLocalRandom.current().nextDouble() / 2;
    }

    static long interval(RegisteredInstance instance) {
        return Math.min(instance.ttlMs() * 1_000_000 / 3, LONGEST_INTERVAL_NANOS);
    }

    /** Sends the heartbeats that are due, abandons an unresponsive stream, and schedules the next run. */
    private void beat() {
        Calls.Stream<HeartbeatRequest> unused = null;
        Calls.Stream<HeartbeatRequest> left = null;
        synchronized (lock) {
            cancelWake.run();
            if (calls.closed() || dueNanos.isEmpty()) {
                unused = detachStream();
            } else {
                long now = System.nanoTime();
                Sent oldest = inFlight.peek();
                if (oldest != null && remainingNanos(oldest, now) < 0) {
                    left = detachStream();
                    retryFrom(now);
                    if (attempt == Attempt.AWAITING) {
                        // The backoff has grown during the outage, and little of the TTL is left.
                        pausedUntilNanos = now + BACKOFF.pauseNanos(0);
                    }
                }
                if (now - pausedUntilNanos >= 0) {
                    sendDue(now);
                }
                cancelWake = calls.after(Duration.ofNanos(waitNanos(now)), this::beat);
            }
        }
        if (unused != null) {
            unused.cancel();
        }
        if (left != null) {
            left.leave();
        }
    }

    @GuardedBy("lock")
    private Calls.@Nullable Stream<HeartbeatRequest> detachStream() {
        Calls.Stream<HeartbeatRequest> open = stream;
        stream = null;
        streamToken = null;
        for (Sent sent : inFlight) {
            for (RegisteredInstance instance : sent.instances) {
                dueNanos.replace(instance, System.nanoTime());
            }
        }
        inFlight.clear();
        return open;
    }

    @GuardedBy("lock")
    private void sendDue(long now) {
        List<RegisteredInstance> due = new ArrayList<>();
        boolean any = false;
        for (Map.Entry<RegisteredInstance, Long> entry : dueNanos.entrySet()) {
            // Include those that are nearly due, so that heartbeats are batched.
            if (entry.getValue() - now <= interval(entry.getKey()) / 4) {
                due.add(entry.getKey());
                any |= entry.getValue() - now <= 0;
            }
        }
        if (!any) {
            return;
        }
        for (int from = 0; from < due.size(); from += Limits.HEARTBEAT_INSTANCES) {
            send(due.subList(from, Math.min(due.size(), from + Limits.HEARTBEAT_INSTANCES)), now);
        }
    }

    @GuardedBy("lock")
    private void send(List<RegisteredInstance> instances, long now) {
        HeartbeatRequest.Builder request = HeartbeatRequest.newBuilder().setNamespace(calls.namespace());
        for (RegisteredInstance instance : instances) {
            request.addRefs(instance.ref());
            dueNanos.put(instance, now + interval(instance));
        }
        Calls.Stream<HeartbeatRequest> open = stream != null ? stream : openStream();
        stream = open;
        inFlight.add(new Sent(List.copyOf(instances), now));
        open.send(request.build());
    }

    @GuardedBy("lock")
    private Calls.Stream<HeartbeatRequest> openStream() {
        Object token = new Object();
        streamToken = token;
        Calls.StreamListener<HeartbeatResponse> listener = new Calls.StreamListener<>() {
            @Override
            public void onMessage(HeartbeatResponse response) {
                onResponse(token, response);
            }

            @Override
            public void onEnd(@Nullable StoreException error) {
                ended(token);
            }
        };
        var method = DiscoveryGrpc.getHeartbeatStreamMethod();
        if (outageWaitNanos() > 0) {
            tried.clear();
        } else if (failures >= CLUSTER_FAILURES && attempt == Attempt.CONNECTING) {
            Calls.Stream<HeartbeatRequest> fallback = calls.streamIfConnected(method, listener);
            if (fallback != null) {
                attempt = Attempt.FALLBACK;
                return fallback;
            }
        }
        Calls.Stream<HeartbeatRequest> open = calls.stream(method, listener, tried);
        if (outageWaitNanos() > 0) {
            attempt = Attempt.AWAITING;
            // All other members have their turn after this one.
            tried.subList(0, tried.size() - 1).clear();
        } else {
            attempt = calls.isConnected(tried.get(tried.size() - 1)) ? Attempt.CONNECTED : Attempt.CONNECTING;
        }
        return open;
    }

    @GuardedBy("lock")
    private long outageWaitNanos() {
        return calls.outageWaitNanos(Outage.heartbeatWaitNanos(Duration.ofMillis(shortestTtlMs())));
    }

    @GuardedBy("lock")
    private long shortestTtlMs() {
        return dueNanos.keySet().stream()
                .mapToLong(RegisteredInstance::ttlMs)
                .min()
                .orElse(0);
    }

    @SuppressWarnings("ReferenceEquality")
    private void onResponse(Object token, HeartbeatResponse response) {
        List<RegisteredInstance> forgotten = new ArrayList<>();
        synchronized (lock) {
            Sent sent = token == streamToken ? inFlight.poll() : null;
            if (sent == null || sent.instances.size() != response.getOutcomesCount()) {
                return;
            }
            failures = 0;
            tried.clear();
            for (int i = 0; i < sent.instances.size(); i++) {
                HeartbeatOutcome outcome = response.getOutcomes(i);
                boolean unknown = outcome == HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN;
                sent.instances.get(i).confirmed(!unknown && outcome != HeartbeatOutcome.HEARTBEAT_OUTCOME_REPLACED);
                if (unknown && dueNanos.containsKey(sent.instances.get(i))) {
                    forgotten.add(sent.instances.get(i));
                }
            }
        }
        // Register unknown instances again; if that fails, the next heartbeat retries. An instance that another process
        // has replaced is left alone. When that process stops too, the cluster removes the instance, and this client
        // registers it again.
        for (RegisteredInstance instance : forgotten) {
            var _ = instance.registerAgain();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void ended(Object token) {
        synchronized (lock) {
            if (token != streamToken) {
                return;
            }
            var _ = detachStream();
            retryFrom(System.nanoTime());
        }
        beat();
    }

    @GuardedBy("lock")
    private void retryFrom(long now) {
        jitter = nextJitter();
        pausedUntilNanos = now + BACKOFF.pauseNanos(++failures);
    }

    @GuardedBy("lock")
    private long waitNanos(long now) {
        long wait = LONGEST_WAIT_MS * 1_000_000;
        for (long due : dueNanos.values()) {
            wait = Math.min(wait, due - now);
        }
        wait = Math.max(wait, pausedUntilNanos - now);
        Sent oldest = inFlight.peek();
        if (oldest != null) {
            wait = Math.min(wait, remainingNanos(oldest, now));
        }
        return Math.max(wait, SHORTEST_WAIT_MS * 1_000_000);
    }

    /** The time until the sender gives up on the response to a message; negative if that time has passed. */
    @GuardedBy("lock")
    private long remainingNanos(Sent sent, long now) {
        long remaining = sent.atNanos + timeoutNanos() - now;
        long wait = attempt == Attempt.AWAITING ? outageWaitNanos() : 0;
        return wait > 0 ? Math.max(remaining, wait) : remaining;
    }

    /**
     * The response timeout: a bounded fraction of the shortest TTL. A heartbeat counts even if the client stops waiting
     * for it.
     */
    @GuardedBy("lock")
    private long timeoutNanos() {
        boolean brief = failures < CLUSTER_FAILURES || attempt == Attempt.FALLBACK || attempt == Attempt.AWAITING;
        long timeout = Math.min(LONGEST_WAIT_MS, shortestTtlMs() / (brief ? TIMEOUTS_PER_TTL : 3));
        return (long) (Math.max(timeout, MIN_TIMEOUT_MS) * jitter * 1_000_000);
    }
}
