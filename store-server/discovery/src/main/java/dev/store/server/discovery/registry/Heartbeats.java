package dev.store.server.discovery.registry;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.v1.HeartbeatRecord;
import dev.store.raft.v1.RenewedLease;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Processes instance heartbeats. A heartbeat normally renews a lease in the leader's memory; only reviving an expired
 * instance needs a log entry.
 */
public final class Heartbeats {
    private static final int ATTEMPTS = 3;

    private final Replica replica;
    private final Records records;
    private final ServiceView view;
    private final ResponseHeaders headers;

    public Heartbeats(Replica replica, ServiceRegistry registry, ResponseHeaders headers) {
        this.replica = replica;
        this.records = registry.records();
        this.view = registry.view();
        this.headers = headers;
    }

    /**
     * The heartbeat of one instance.
     *
     * @param registration the registration that sends it; empty if the caller did not specify one
     */
    public record Beat(InstanceKey key, String registration) {}

    /**
     * Renews instances, and returns an outcome for each.
     *
     * @param periodic whether the client sends heartbeats seconds apart, and so does not mind a short wait
     */
    public CompletableFuture<HeartbeatResponse> beat(Caller caller, List<Beat> beats, boolean periodic) {
        HeartbeatOutcome[] outcomes = new HeartbeatOutcome[beats.size()];
        return new Round(caller, beats, outcomes, periodic)
                .run(indexes(beats.size()), 1)
                .thenApply(revision -> HeartbeatResponse.newBuilder()
                        .setHeader(headers.at(revision))
                        .addAllOutcomes(Arrays.asList(outcomes))
                        .build());
    }

    /**
     * Tells whether the messages of one stream come seconds apart. Used by one thread at a time.
     *
     * <p>The first message counts as periodic, because after a restart or a failover every heartbeat opens a stream. That does not
     * slow a quiet member, where a keepalive lingers only if another was sent a moment ago.
     */
    public static final class Cadence {
        private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

        private final LongSupplier nanoClock;
        private long lastNanos;

        public Cadence() {
            this(System::nanoTime);
        }

        Cadence(LongSupplier nanoClock) {
            this.nanoClock = nanoClock;
            this.lastNanos = nanoClock.getAsLong() - SILENCE_NANOS;
        }

        /** Records a message, and returns whether the stream had no message in the second before it. */
        public boolean next() {
            long before = lastNanos;
            lastNanos = nanoClock.getAsLong();
            return lastNanos - before >= SILENCE_NANOS;
        }
    }

    private static List<Integer> indexes(int count) {
        List<Integer> indexes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            indexes.add(i);
        }
        return indexes;
    }

    private final class Round {
        private final Caller caller;
        private final List<Beat> beats;
        private final HeartbeatOutcome[] outcomes;
        private boolean mayLinger;

        Round(Caller caller, List<Beat> beats, HeartbeatOutcome[] outcomes, boolean periodic) {
            this.mayLinger = periodic;
            this.caller = caller;
            this.beats = beats;
            this.outcomes = outcomes;
        }

        /**
         * Processes the heartbeats at some indexes of the request. Those that the local view cannot decide are retried
         * after a linearizable read.
         */
        CompletableFuture<Long> run(List<Integer> indexes, int attempt) {
            Map<Long, List<Integer>> leases = new LinkedHashMap<>();
            List<Integer> undecided = new ArrayList<>();
            List<CompletableFuture<?>> revivals = new ArrayList<>();
            for (int index : indexes) {
                Beat sign = beats.get(index);
                LiveInstance live = view.find(caller.namespace(), sign.key);
                boolean own = live != null && live.belongsTo(sign.registration);
                if (live != null && own && live.ephemeral() && live.leaseId() != 0) {
                    mayLinger &= live.hasLongTtl();
                    leases.computeIfAbsent(live.leaseId(), id -> new ArrayList<>(1))
                            .add(index);
                } else if (attempt == 1) {
                    undecided.add(index);
                } else if (live == null) {
                    outcomes[index] = HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN;
                } else if (!own) {
                    outcomes[index] = HeartbeatOutcome.HEARTBEAT_OUTCOME_REPLACED;
                } else if (!live.ephemeral()) {
                    outcomes[index] = HeartbeatOutcome.HEARTBEAT_OUTCOME_PERSISTENT;
                } else {
                    revivals.add(revive(index, live, undecided));
                }
            }
            CompletableFuture<Long> renewed = renew(leases, undecided);
            return CompletableFuture.allOf(revivals.toArray(new CompletableFuture<?>[0]))
                    .thenCompose(done -> renewed)
                    .thenCompose(revision -> again(undecided, revision, attempt));
        }

        private CompletableFuture<Long> again(List<Integer> undecided, long revision, int attempt) {
            List<Integer> indexes;
            synchronized (undecided) {
                indexes = List.copyOf(undecided);
            }
            if (indexes.isEmpty()) {
                return CompletableFuture.completedFuture(revision);
            }
            if (attempt > ATTEMPTS) {
                return CompletableFuture.failedFuture(new StoreException(
                        ErrorCode.OVERLOADED,
                        "instance " + beats.get(indexes.get(0)).key + " changed " + ATTEMPTS
                                + " times during its heartbeat (expected: only one process that registers it)"));
            }
            return records.fresh(ReadOptions.getDefaultInstance()).thenCompose(fresh -> run(indexes, attempt + 1));
        }

        private CompletableFuture<Long> renew(Map<Long, List<Integer>> leases, List<Integer> undecided) {
            if (leases.isEmpty()) {
                return CompletableFuture.completedFuture(replica.info().revision());
            }
            List<Long> ids = List.copyOf(leases.keySet());
            return (mayLinger
                            ? replica.keepAliveSoon(caller.namespace(), ids)
                            : replica.keepAlive(caller.namespace(), ids))
                    .thenApply(reply -> {
                        for (RenewedLease lease : reply.getLeasesList()) {
                            for (int index : leases.getOrDefault(lease.getLeaseId(), List.of())) {
                                if (lease.getTtlMs() > 0) {
                                    outcomes[index] = HeartbeatOutcome.HEARTBEAT_OUTCOME_ALIVE;
                                } else {
                                    synchronized (undecided) {
                                        undecided.add(index);
                                    }
                                }
                            }
                        }
                        return reply.getRevision();
                    });
        }

        private CompletableFuture<?> revive(int index, LiveInstance live, List<Integer> undecided) {
            InstanceKey key = live.key();
            long lease = ServiceRegistry.newLease();
            return records.commit(RecordCommand.by(caller)
                            .grant(lease, live.instance().getTtlMs())
                            .whenModifiedAt(key.instanceRecord(), live.state().getModRevision())
                            .whenMissing(key.heartbeatRecord())
                            .put(key.heartbeatRecord(), HeartbeatRecord.getDefaultInstance(), lease)
                            .delete(key.checkRecord(InstanceKey.HEARTBEAT))
                            .build())
                    .thenAccept(result -> {
                        if (result.getTxn().getSucceeded()) {
                            outcomes[index] = HeartbeatOutcome.HEARTBEAT_OUTCOME_REVIVED;
                        } else {
                            synchronized (undecided) {
                                undecided.add(index);
                            }
                        }
                    });
        }
    }
}
