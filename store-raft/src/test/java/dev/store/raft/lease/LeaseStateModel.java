package dev.store.raft.lease;

import dev.store.raft.v1.Command;
import dev.store.raft.v1.LeaseDeadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A model of the replicated lease state, following the rules in command.proto. Each member has one, fed from the same
 * log.
 */
final class LeaseStateModel {
    private final Map<Long, LeaseState> leases = new TreeMap<>();
    private final List<Long> ended = new ArrayList<>();
    private long leaseTimeMs;
    private long changes;

    long leaseTimeMs() {
        return leaseTimeMs;
    }

    List<LeaseState> leases() {
        return List.copyOf(leases.values());
    }

    boolean has(long id) {
        return leases.containsKey(id);
    }

    /** Applies one entry, and notifies this member's keeper. */
    void apply(Entry entry, LeaseKeeper keeper) {
        if (entry.batchTerm() == entry.term()) {
            leaseTimeMs = Math.max(leaseTimeMs, entry.stampMs());
        }
        Command command = entry.command();
        if (command.hasGrantLease()) {
            long ttl = command.getGrantLease().getTtlMs();
            put(
                    new LeaseState(
                            command.getGrantLease().getLeaseId(),
                            "default",
                            ttl,
                            0,
                            leaseTimeMs + ttl,
                            ++changes,
                            ttl <= LeaseState.SHORT_TTL_MS,
                            0,
                            false,
                            null),
                    keeper);
        } else if (command.hasRenewLeases()) {
            for (long id : command.getRenewLeases().getLeaseIdsList()) {
                LeaseState lease = leases.get(id);
                if (lease != null) {
                    put(with(lease, lease.deadlineMs(), true), keeper);
                }
            }
        } else if (command.hasCheckpointLeases()) {
            if (command.getCheckpointLeases().getTerm() == entry.term()) {
                command.getCheckpointLeases().getLeasesList().forEach(named -> checkpoint(named, keeper));
            }
        } else if (command.hasExpireLeases()) {
            if (command.getExpireLeases().getTerm() == entry.term()) {
                command.getExpireLeases().getLeasesList().forEach(named -> expire(named, keeper));
            }
        }
    }

    private void checkpoint(LeaseDeadline named, LeaseKeeper keeper) {
        LeaseState lease = leases.get(named.getLeaseId());
        if (lease != null && lease.epoch() == named.getEpoch()) {
            put(with(lease, named.getDeadlineMs(), false), keeper);
        }
    }

    private void expire(LeaseDeadline named, LeaseKeeper keeper) {
        LeaseState lease = leases.get(named.getLeaseId());
        if (lease != null
                && lease.epoch() == named.getEpoch()
                && leaseTimeMs >= named.getDeadlineMs()
                && leaseTimeMs >= lease.deadlineMs()) {
            leases.remove(lease.id());
            ended.add(lease.id());
            keeper.removed(lease.id());
        }
    }

    /** The ids of the leases that were removed since the last call. */
    List<Long> takeEnded() {
        List<Long> taken = List.copyOf(ended);
        ended.clear();
        return taken;
    }

    private LeaseState with(LeaseState lease, long deadlineMs, boolean keptAlive) {
        return new LeaseState(
                lease.id(),
                lease.namespace(),
                lease.ttlMs(),
                lease.grantedAtMs(),
                deadlineMs,
                ++changes,
                keptAlive,
                lease.attachedKeys(),
                false,
                null);
    }

    private void put(LeaseState lease, LeaseKeeper keeper) {
        leases.put(lease.id(), lease);
        keeper.changed(lease);
    }

    /**
     * A log entry with one command.
     *
     * @param term the term of the entry
     * @param batchTerm the term in which it was stamped
     * @param stampMs the stamped lease clock
     */
    record Entry(long term, long batchTerm, long stampMs, Command command) {}
}
