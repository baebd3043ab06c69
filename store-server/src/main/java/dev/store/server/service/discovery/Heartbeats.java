package dev.store.server.service.discovery;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.v1.HeartbeatRecord;
import dev.store.raft.v1.RenewedLease;
import dev.store.server.core.grpc.ResponseHeaders;
import dev.store.server.core.records.RecordCommand;
import dev.store.server.core.records.Records;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Processes instance heartbeats. A heartbeat normally renews a lease in the leader's memory; only reviving an expired
 * instance needs a log entry.
 */
final class Heartbeats {
    private static final int ATTEMPTS = 3;

    private final Replica replica;
    private final Records records;
    private final ServiceView view;
    private final ResponseHeaders headers;

    Heartbeats(Replica replica, Registry registry, ResponseHeaders headers) {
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
    record Sign(InstanceKey key, String registration) {}

    /** Renews instances, and returns an outcome for each. */
    CompletableFuture<HeartbeatResponse> beat(Caller caller, List<Sign> signs) {
        HeartbeatOutcome[] outcomes = new HeartbeatOutcome[signs.size()];
        return new Round(caller, signs, outcomes)
                .run(places(signs.size()), 1)
                .thenApply(revision -> HeartbeatResponse.newBuilder()
                        .setHeader(headers.at(revision))
                        .addAllOutcomes(Arrays.asList(outcomes))
                        .build());
    }

    private static List<Integer> places(int count) {
        List<Integer> places = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            places.add(i);
        }
        return places;
    }

    private final class Round {
        private final Caller caller;
        private final List<Sign> signs;
        private final HeartbeatOutcome[] outcomes;

        Round(Caller caller, List<Sign> signs, HeartbeatOutcome[] outcomes) {
            this.caller = caller;
            this.signs = signs;
            this.outcomes = outcomes;
        }

        /**
         * Processes the heartbeats at some indexes of the request. Those that the local view cannot decide are retried
         * after a linearizable read.
         */
        CompletableFuture<Long> run(List<Integer> places, int attempt) {
            Map<Long, List<Integer>> leases = new LinkedHashMap<>();
            List<Integer> undecided = new ArrayList<>();
            List<CompletableFuture<?>> revivals = new ArrayList<>();
            for (int place : places) {
                Sign sign = signs.get(place);
                LiveInstance live = view.find(caller.namespace(), sign.key);
                boolean own = live != null && live.isOf(sign.registration);
                if (live != null && own && live.ephemeral() && live.leaseId() != 0) {
                    leases.computeIfAbsent(live.leaseId(), id -> new ArrayList<>(1))
                            .add(place);
                } else if (attempt == 1) {
                    undecided.add(place);
                } else if (live == null) {
                    outcomes[place] = HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN;
                } else if (!own) {
                    outcomes[place] = HeartbeatOutcome.HEARTBEAT_OUTCOME_REPLACED;
                } else if (!live.ephemeral()) {
                    outcomes[place] = HeartbeatOutcome.HEARTBEAT_OUTCOME_PERSISTENT;
                } else {
                    revivals.add(revive(place, live, undecided));
                }
            }
            CompletableFuture<Long> renewed = renew(leases, undecided);
            return CompletableFuture.allOf(revivals.toArray(new CompletableFuture<?>[0]))
                    .thenCompose(done -> renewed)
                    .thenCompose(revision -> again(undecided, revision, attempt));
        }

        private CompletableFuture<Long> again(List<Integer> undecided, long revision, int attempt) {
            List<Integer> places;
            synchronized (undecided) {
                places = List.copyOf(undecided);
            }
            if (places.isEmpty()) {
                return CompletableFuture.completedFuture(revision);
            }
            if (attempt > ATTEMPTS) {
                return CompletableFuture.failedFuture(new StoreException(
                        ErrorCode.OVERLOADED,
                        "instance " + signs.get(places.get(0)).key + " changed " + ATTEMPTS
                                + " times during its heartbeat (expected: only one process that registers it)"));
            }
            return records.fresh(ReadOptions.getDefaultInstance()).thenCompose(fresh -> run(places, attempt + 1));
        }

        private CompletableFuture<Long> renew(Map<Long, List<Integer>> leases, List<Integer> undecided) {
            if (leases.isEmpty()) {
                return CompletableFuture.completedFuture(replica.info().revision());
            }
            return replica.keepAlive(caller.namespace(), List.copyOf(leases.keySet()))
                    .thenApply(reply -> {
                        for (RenewedLease lease : reply.getLeasesList()) {
                            for (int place : leases.getOrDefault(lease.getLeaseId(), List.of())) {
                                if (lease.getTtlMs() > 0) {
                                    outcomes[place] = HeartbeatOutcome.HEARTBEAT_OUTCOME_ALIVE;
                                } else {
                                    synchronized (undecided) {
                                        undecided.add(place);
                                    }
                                }
                            }
                        }
                        return reply.getRevision();
                    });
        }

        private CompletableFuture<?> revive(int place, LiveInstance live, List<Integer> undecided) {
            InstanceKey key = live.key();
            long lease = Registry.newLease();
            return records.commit(RecordCommand.by(caller)
                            .grant(lease, live.instance().getTtlMs())
                            .whenModifiedAt(key.instanceRecord(), live.state().getModRevision())
                            .whenMissing(key.heartbeatRecord())
                            .put(key.heartbeatRecord(), HeartbeatRecord.getDefaultInstance(), lease)
                            .delete(key.checkRecord(InstanceKey.HEARTBEAT))
                            .build())
                    .thenAccept(result -> {
                        if (result.getTxn().getSucceeded()) {
                            outcomes[place] = HeartbeatOutcome.HEARTBEAT_OUTCOME_REVIVED;
                        } else {
                            synchronized (undecided) {
                                undecided.add(place);
                            }
                        }
                    });
        }
    }
}
