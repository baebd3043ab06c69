package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ImportedLease;
import dev.store.raft.access.Owner;
import dev.store.raft.keyspace.LeaseDigest;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.imports.ImportRequests;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.znode.StagedTree;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.storage.WriteBatchBuffer;
import dev.store.raft.v1.CheckpointLeases;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ExpireLeases;
import dev.store.raft.v1.GrantLease;
import dev.store.raft.v1.GrantLeaseResult;
import dev.store.raft.v1.LeaseDeadline;
import dev.store.raft.v1.LeasesResult;
import dev.store.raft.v1.RenewLeases;
import dev.store.raft.v1.RevokeLease;
import dev.store.raft.v1.RevokeLeaseResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies the lease commands: grant, revoke, renew, checkpoint and expire. */
final class LeaseCommands {
    /** The minimum number of keys at which a lease's key count is reported. Expiring a smaller lease is cheap. */
    private static final int MIN_REPORTED_KEYS = 16;

    private final BatchApplier batch;
    private final LeaseTable leases;
    private final WriteBatchBuffer writeBatch;
    private final EntryBudget budget;
    private final Set<Long> changed = new TreeSet<>();
    private final Set<Long> removed = new TreeSet<>();
    private final Map<Long, Long> imported = new TreeMap<>();
    private int epochsGiven;

    LeaseCommands(BatchApplier batch, LeaseTable leases, WriteBatchBuffer writeBatch, EntryBudget budget) {
        this.budget = budget;
        this.batch = batch;
        this.leases = leases;
        this.writeBatch = writeBatch;
    }

    void apply(Command command, String namespace, CommandResult.Builder result) {
        switch (command.getKindCase()) {
            case GRANT_LEASE -> result.setGrantLease(grant(command.getGrantLease(), namespace, batch.owner(command)));
            case REVOKE_LEASE -> {
                requireExpectedKeys(command.getRevokeLease(), namespace);
                result.setRevokeLease(revoke(command.getRevokeLease().getLeaseId(), namespace, command.getPrincipal()));
            }
            case RENEW_LEASES -> result.setLeases(renew(command.getRenewLeases(), namespace));
            case CHECKPOINT_LEASES -> result.setLeases(checkpoint(command.getCheckpointLeases()));
            case EXPIRE_LEASES -> result.setLeases(expire(command.getExpireLeases(), command.getPrincipal()));
            default -> throw new IllegalArgumentException("command: " + command.getKindCase());
        }
    }

    /** The leases that this entry granted or changed, and that still exist. */
    Set<Long> changed() {
        return changed;
    }

    /** The leases that this entry revoked or expired. */
    Set<Long> removed() {
        return removed;
    }

    /**
     * Records that keys were attached to a lease, or detached from it. The leader limits how many keys it expires at
     * once, so it is notified each time the count has doubled. It is also notified if the kind of the lease changes.
     */
    void count(long id, int more, boolean otherKeys) {
        LeaseState before = leases.get(id);
        LeaseState lease = leases.count(id, more, otherKeys);
        if (before == null || lease == null) {
            return;
        }
        boolean doubled = lease.attachedKeys() >= MIN_REPORTED_KEYS
                && Integer.highestOneBit(lease.attachedKeys()) > before.attachedKeys();
        if (doubled || lease.instance() != before.instance()) {
            changed.add(id);
        }
    }

    /** Rolls back a lease that was granted by the command that is now failing. */
    void undoGrant(long id) {
        if (leases.get(id) != null) {
            leases.remove(id, writeBatch);
            removed.add(id);
        }
        changed.remove(id);
    }

    /** The remaining time in ms of each lease that this entry imported. */
    Map<Long, Long> imported() {
        return imported;
    }

    /** Grants an imported lease unless an earlier batch has, and returns whether it is new. {@link #extend} must follow. */
    boolean grantImported(ImportedLease lease, String namespace) {
        LeaseState present = leases.get(lease.getLeaseId());
        if (present != null) {
            ImportRequests.requireSameLease(lease, namespace, present);
            return false;
        }
        GrantLease grant = GrantLease.newBuilder()
                .setLeaseId(lease.getLeaseId())
                .setTtlMs(lease.getTtlMs())
                .build();
        grant(grant, namespace, null, lease.getRemainingMs());
        return true;
    }

    /** Gives a lease at least the remaining time that it has in the source. The new epoch voids an expiry that is in flight. */
    void extend(ImportedLease wanted, String namespace) {
        LeaseState lease = leases.require(wanted.getLeaseId(), namespace);
        long deadlineMs = Math.max(lease.deadlineMs(), batch.leaseTimeMs() + wanted.getRemainingMs());
        put(with(lease, deadlineMs, lease.keptAlive() || !batch.isStampedInTerm()));
        imported.put(lease.id(), deadlineMs - batch.leaseTimeMs());
    }

    GrantLeaseResult grant(GrantLease grant, String namespace, @Nullable Owner owner) {
        return grant(grant, namespace, owner, grant.getTtlMs());
    }

    private GrantLeaseResult grant(GrantLease grant, String namespace, @Nullable Owner owner, long remainingMs) {
        long id = grant.getLeaseId();
        Requests.grant(grant.getTtlMs(), id);
        Requests.leaseId(id);
        if (leases.get(id) != null) {
            throw new StoreException(
                    ErrorCode.LEASE_EXISTS,
                    "lease_id: " + id + " exists (expected: an unused one, or 0 to let one be chosen)");
        }
        batch.requireLeaseCapacity();
        // Without a stamp from this term, the deadline counts from an earlier leader's last stamp and is too early to
        // rely on.
        boolean keptAlive = grant.getTtlMs() <= LeaseState.SHORT_TTL_MS || !batch.isStampedInTerm();
        long deadlineMs = batch.leaseTimeMs() + remainingMs;
        put(new LeaseState(
                id,
                leases.shared(namespace),
                grant.getTtlMs(),
                batch.wallTimeMs(),
                deadlineMs,
                nextEpoch(),
                keptAlive,
                0,
                false,
                leases.intern(owner)));
        return GrantLeaseResult.newBuilder()
                .setLeaseId(id)
                .setTtlMs(grant.getTtlMs())
                .build();
    }

    /** Revokes a lease that another command has made obsolete, if it exists. */
    void revokeIfPresent(long id, String namespace, String principal) {
        LeaseState lease = leases.get(id);
        if (lease != null && lease.namespace().equals(namespace) && !batch.isCutOff()) {
            revoke(lease, batch.unboundedMutation(Scope.records(lease.namespace()), principal));
        }
    }

    /** The total number of keys attached to these leases. */
    int attachedKeys(List<Long> ids) {
        int keys = 0;
        for (long id : ids) {
            LeaseState lease = leases.get(id);
            keys += lease == null ? 0 : lease.attachedKeys();
        }
        return keys;
    }

    private void requireExpectedKeys(RevokeLease revoke, String namespace) {
        if (revoke.getExpectedDigest().isEmpty() || !batch.rules().checksRevocations()) {
            return;
        }
        LeaseState lease = leases.require(revoke.getLeaseId(), namespace);
        if (!LeaseDigest.of(batch.stillAttachedKeys(lease)).equals(revoke.getExpectedDigest())) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "lease " + lease.id() + " holds other items than in the preview; nothing was revoked");
        }
    }

    /** Revokes a lease, and fails if it does not exist. */
    RevokeLeaseResult revoke(long id, String namespace, String principal) {
        return revoke(leases.require(id, namespace), principal);
    }

    private RevokeLeaseResult revoke(LeaseState lease, String principal) {
        budget.requireRoomToRevoke();
        return revoke(lease, batch.mutation(Scope.records(lease.namespace()), principal));
    }

    private RevokeLeaseResult revoke(LeaseState lease, Mutation mutation) {
        List<ByteString> deleted = new ArrayList<>();
        // The keys are already scoped, and may be in either area.
        for (ByteString key : batch.attachedKeys(lease)) {
            if (mutation.removeFrom(lease.id(), key)) {
                deleted.add(key);
                budget.spendRevoked(key.size());
            }
        }
        StagedTree.updateParents(deleted, mutation.records(), Scope.records(lease.namespace()), mutation);
        batch.commit(mutation);
        leases.remove(lease.id(), writeBatch);
        changed.remove(lease.id());
        imported.remove(lease.id());
        removed.add(lease.id());
        return RevokeLeaseResult.newBuilder().setDeleted(deleted.size()).build();
    }

    private LeasesResult renew(RenewLeases renew, String namespace) {
        LeasesResult.Builder result = LeasesResult.newBuilder();
        for (long id : renew.getLeaseIdsList()) {
            LeaseState lease = leases.get(id);
            if (lease == null || !lease.namespace().equals(namespace)) {
                continue;
            }
            result.addLeaseIds(id);
            // A lease that is already marked as kept alive also gets a new epoch, because an expiry for it may be in
            // the log.
            put(with(lease, lease.deadlineMs(), true));
        }
        return result.build();
    }

    private LeasesResult checkpoint(CheckpointLeases checkpoint) {
        LeasesResult.Builder result = LeasesResult.newBuilder();
        if (!batch.isOfTerm(checkpoint.getTerm())) {
            return result.build();
        }
        for (LeaseDeadline seen : checkpoint.getLeasesList()) {
            LeaseState lease = leases.get(seen.getLeaseId());
            if (lease != null && lease.epoch() == seen.getEpoch()) {
                result.addLeaseIds(lease.id());
                put(with(lease, seen.getDeadlineMs(), false));
            }
        }
        return result.build();
    }

    /**
     * Expires the leases whose deadlines have passed, after checking again what the proposer saw. A different term
     * means that the proposer was deposed since. A different epoch means that the lease was renewed, so the expiry does
     * not apply (etcd #15247).
     */
    private LeasesResult expire(ExpireLeases expire, String principal) {
        LeasesResult.Builder result = LeasesResult.newBuilder();
        if (!batch.isOfTerm(expire.getTerm())) {
            return result.build();
        }
        for (LeaseDeadline seen : expire.getLeasesList()) {
            LeaseState lease = leases.get(seen.getLeaseId());
            if (lease != null && isDue(lease, seen) && !batch.isCutOff()) {
                try {
                    revoke(lease, principal);
                } catch (StoreException e) {
                    // The entry's budget is exhausted. The leader sees that the remaining leases still exist, and
                    // proposes them again.
                    break;
                }
                result.addLeaseIds(lease.id());
            }
        }
        return result.build();
    }

    private boolean isDue(LeaseState lease, LeaseDeadline seen) {
        return lease.epoch() == seen.getEpoch()
                && batch.leaseTimeMs() >= seen.getDeadlineMs()
                && batch.leaseTimeMs() >= lease.deadlineMs();
    }

    private void put(LeaseState lease) {
        leases.put(lease, writeBatch);
        changed.add(lease.id());
        removed.remove(lease.id());
    }

    /**
     * Returns an epoch greater than all earlier ones. A lease that reuses the id of an old lease must not get an epoch
     * that a command for the old lease could name.
     */
    private long nextEpoch() {
        return (batch.index() << 20) + ++epochsGiven;
    }

    private LeaseState with(LeaseState lease, long deadlineMs, boolean keptAlive) {
        return new LeaseState(
                lease.id(),
                lease.namespace(),
                lease.ttlMs(),
                lease.grantedAtMs(),
                deadlineMs,
                nextEpoch(),
                keptAlive,
                lease.attachedKeys(),
                lease.instance(),
                lease.owner());
    }
}
