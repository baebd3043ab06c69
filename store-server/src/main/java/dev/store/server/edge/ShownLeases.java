package dev.store.server.edge;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.Demand;
import dev.store.raft.access.NameSpan;
import dev.store.raft.access.Rights;
import dev.store.raft.keyspace.RequestRights;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.lease.LeaseState;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a caller may know of leases: a lease holds keys, instances and locks of many. Who may not see all of those in the namespace
 * is told of leases only that hold something that he may see; the number of another one would let him stand in its way.
 */
public final class ShownLeases {
    private static final List<AccessKind> HELD =
            List.of(AccessKind.ACCESS_KIND_KEYS, AccessKind.ACCESS_KIND_SERVICES, AccessKind.ACCESS_KIND_LOCKS);

    private final Replica replica;
    private final String namespace;
    private final Rights rights;
    private final boolean all;

    private ShownLeases(Replica replica, String namespace, Rights rights) {
        this.replica = replica;
        this.namespace = namespace;
        this.rights = rights;
        this.all = HELD.stream().allMatch(kind -> rights.allows(Demand.any(kind, namespace, NameSpan.ALL)));
    }

    /**
     * A lease.
     *
     * @param attachedKeys how many keys and records on it may be known of
     */
    public record Shown(LeaseState lease, int attachedKeys) {}

    /** What a caller may know now. */
    public static ShownLeases to(Caller caller, Replica replica) {
        return new ShownLeases(replica, caller.namespace(), replica.access().inForce(caller));
    }

    /** The leases of the caller's namespace with greater numbers than one, in order. */
    public Stream<Shown> leases(long after) {
        Stream<LeaseState> leases = replica.leases().stream()
                .filter(lease -> lease.id() > after)
                .filter(lease -> lease.namespace().equals(namespace));
        return all
                ? leases.map(lease -> new Shown(lease, lease.attachedKeys()))
                : leases.map(lease -> new Shown(lease, (int) on(lease.id()).count()))
                        .filter(lease -> lease.attachedKeys() > 0);
    }

    /** The keys on a lease; records of the faces are their own business. */
    public List<ByteString> keys(long leaseId) {
        return on(leaseId)
                .filter(key -> ScopedKey.area(key) == ScopedKey.USER_AREA)
                .map(ScopedKey::key)
                .toList();
    }

    private Stream<ByteString> on(long leaseId) {
        return replica.leaseKeys(leaseId).stream().filter(key -> all || RequestRights.allowsToSee(rights, key));
    }
}
