package dev.store.server.kernel.auth;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.authz.LeaseAccess;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.server.kernel.read.Reads;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Authorizes lease keepalives and time-to-live requests, which do not pass through the Raft log, and forwards them to
 * the leader.
 *
 * <p>Requests from the lease's owner are decided from memory. For other callers the keys on the lease are read. Before
 * this member denies a request, or treats a lease as missing, it catches up with the leader: a lagging member must
 * neither deny the owner nor let an unauthorized caller renew a lease that it has not seen yet.
 */
public final class LeaseAuthorizer {
    /** Up to this many keys are read on the calling thread, if they are in memory. */
    private static final int FEW_KEYS = 64;

    private final Replica replica;
    private final Reads reads;
    private final Authorizer authorizer;

    public LeaseAuthorizer(Replica replica, Reads reads, Authorizer authorizer) {
        this.replica = replica;
        this.reads = reads;
        this.authorizer = authorizer;
    }

    /** Fails unless the caller may perform an operation on a lease. */
    private interface Check {
        void require(LeaseAccess access, LeaseState lease);
    }

    /**
     * The outcome of renewing several leases.
     *
     * @param reply has the leases that were not denied, in the order of the request
     * @param denied the ids of the others
     */
    public record Renewals(KeepAliveReply reply, Set<Long> denied) {}

    /**
     * Renews one lease, or fails if the caller may not.
     *
     * @param method the full name of the gRPC method, for reports of denials
     */
    public CompletableFuture<KeepAliveReply> keepAlive(Caller caller, String method, long leaseId) {
        return keepAliveAllowed(caller, method, List.of(leaseId)).thenApply(Renewals::reply);
    }

    /** Renews the leases that the caller may renew. Fails only if all are denied, so that a denial costs a client no other lease. */
    public CompletableFuture<Renewals> keepAliveAllowed(Caller caller, String method, List<Long> leaseIds) {
        Check check = (access, lease) -> access.requireRenewal(lease, replica.leaseKeys(lease.id()));
        return denials(caller, method, leaseIds, check).thenCompose(denied -> {
            List<Long> allowed = leaseIds;
            if (!denied.isEmpty()) {
                StoreException first = denied.values().iterator().next();
                allowed =
                        leaseIds.stream().filter(id -> !denied.containsKey(id)).toList();
                if (allowed.isEmpty()) {
                    return CompletableFuture.failedFuture(first);
                }
                authorizer.reportDenial(caller, method, first, true);
            }
            return replica.keepAlive(caller.namespace(), allowed)
                    .thenApply(reply -> new Renewals(reply, denied.keySet()));
        });
    }

    /** Asks the leader for the remaining time of a lease, unless the lease is foreign and holds nothing that the caller may see. */
    public CompletableFuture<TimeToLiveReply> timeToLive(Caller caller, String method, long leaseId) {
        Check check = (access, lease) -> {
            if (access.isForeign(lease)
                    && !VisibleLeases.ifEnforced(caller, replica).isVisible(lease)) {
                throw access.foreign(lease);
            }
        };
        return denials(caller, method, List.of(leaseId), check)
                .thenCompose(denied -> denied.isEmpty()
                        ? replica.timeToLive(caller.namespace(), leaseId)
                        : CompletableFuture.failedFuture(
                                denied.values().iterator().next()));
    }

    /** Fails unless the caller may read every key on these leases of its namespace. It may read files. */
    public void requireReadableKeys(Caller caller, String method, Stream<LeaseState> leases) {
        PermissionSet permissions = authorizer.table().permissions(caller);
        String namespace = caller.namespace();
        if (authorizer.isAccessControlOff()
                || permissions.allows(RequiredPermission.read(AccessKind.ACCESS_KIND_KEYS, namespace, NameRange.ALL))) {
            return;
        }
        leases.filter(lease -> lease.namespace().equals(namespace))
                .flatMap(lease -> replica.leaseKeys(lease.id()).stream())
                .filter(key -> ScopedKey.area(key) == ScopedKey.USER_AREA)
                .map(key -> RequiredPermission.read(
                        AccessKind.ACCESS_KIND_KEYS, namespace, NameRange.of(ScopedKey.key(key))))
                .filter(require -> !permissions.allows(require))
                .findFirst()
                .ifPresent(missing -> authorizer.require(caller, method, missing));
    }

    /** The leases that are denied to a caller, with the errors. In observe mode the first is reported and none is returned. */
    private CompletableFuture<Map<Long, StoreException>> denials(
            Caller caller, String method, List<Long> leaseIds, Check check) {
        if (authorizer.isAccessControlOff()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        LeaseAccess access = access(caller);
        boolean allKnown = true;
        boolean allOwned = true;
        long keys = 0;
        for (long id : leaseIds) {
            LeaseState lease = find(caller, id).orElse(null);
            allKnown &= lease != null;
            if (lease != null && !access.owns(lease)) {
                allOwned = false;
                keys += 1 + lease.attachedKeys();
            }
        }
        if (allKnown && allOwned) {
            return CompletableFuture.completedFuture(Map.of());
        }
        boolean few = keys <= FEW_KEYS;
        Function<KeyspaceView, Map<Long, StoreException>> decide = view -> decide(caller, leaseIds, check);
        Function<ReadOptions, CompletableFuture<Map<Long, StoreException>>> read =
                options -> few ? reads.brief(options, decide) : reads.large(options, decide);
        ReadOptions fresh = ReadOptions.getDefaultInstance();
        CompletableFuture<Map<Long, StoreException>> decided = allKnown
                ? read.apply(Reads.LOCAL)
                        .thenCompose(denied ->
                                denied.isEmpty() ? CompletableFuture.completedFuture(denied) : read.apply(fresh))
                : read.apply(fresh);
        return decided.thenApply(denied -> enforced(caller, method, denied));
    }

    private Map<Long, StoreException> decide(Caller caller, List<Long> leaseIds, Check check) {
        LeaseAccess access = access(caller);
        Map<Long, StoreException> denied = new LinkedHashMap<>();
        for (long id : leaseIds.stream().distinct().toList()) {
            LeaseState lease = find(caller, id).orElse(null);
            if (lease != null && !access.owns(lease)) {
                try {
                    check.require(access, lease);
                } catch (StoreException e) {
                    if (e.code() != ErrorCode.PERMISSION_DENIED) {
                        throw e;
                    }
                    denied.put(id, e);
                }
            }
        }
        return denied;
    }

    private Map<Long, StoreException> enforced(Caller caller, String method, Map<Long, StoreException> denied) {
        if (denied.isEmpty() || authorizer.table().mode() == AccessMode.ACCESS_MODE_ENFORCE) {
            return denied;
        }
        authorizer.reportDenial(caller, method, denied.values().iterator().next(), false);
        return Map.of();
    }

    private Optional<LeaseState> find(Caller caller, long leaseId) {
        return replica.lease(leaseId).filter(lease -> lease.namespace().equals(caller.namespace()));
    }

    private LeaseAccess access(Caller caller) {
        AccessTable table = authorizer.table();
        return LeaseAccess.of(table, caller.principal(), table.permissions(caller));
    }
}
