package dev.store.server.testing;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Creates the test callers, one for each column of {@link PermissionMatrix}. Each has a token of the same name, except
 * the first, which is anonymous.
 */
public final class CallerKinds {
    public static final String ANONYMOUS = "anonymous";

    public static final List<String> ALL =
            List.of(ANONYMOUS, "reader", "writer", "operator", "administrator", "others", "taken", "revoked");

    /** Far from the lease ids in generated requests. */
    private static final AtomicLong LEASE_IDS = new AtomicLong(1L << 40);

    private final TestAccessControl permissions;

    public CallerKinds(TestAccessControl permissions) {
        this.permissions = permissions;
        permissions
                .role("others", others())
                .token("reader", "reader")
                .token("writer", "writer")
                .token("operator", "operator")
                .token("administrator", "administrator")
                .token("others", "others");
        putLeasedKey();
    }

    /** etcd's lease list is denied to a caller that may not read all keys on leases, so there must always be such a key. */
    private void putLeasedKey() {
        long lease = LeaseGrpc.newBlockingStub(permissions.as("root"))
                .grant(LeaseGrantRequest.newBuilder()
                        .setLeaseId(LEASE_IDS.incrementAndGet())
                        .setTtlMs(3_600_000)
                        .build())
                .getLeaseId();
        var _ = KVGrpc.newBlockingStub(permissions.as("root"))
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8("leased"))
                                .setLeaseId(lease))
                        .build());
    }

    /** Enforces access control again, in case an administrator's call has turned it off. */
    public void enforce() {
        permissions.enforce();
    }

    /** Grants permissions and a token, and then revokes them. */
    public void grantAndRevoke() {
        enforce();
        permissions.token("taken", "administrator").token("taken");
        permissions.token("revoked", "administrator").revoke("revoked");
    }

    private static Grant[] others() {
        KeySelector names = KeySelector.newBuilder()
                .setPrefix(ByteString.copyFromUtf8("other/"))
                .build();
        return Stream.of(
                        AccessKind.ACCESS_KIND_KEYS,
                        AccessKind.ACCESS_KIND_SERVICES,
                        AccessKind.ACCESS_KIND_CONFIGURATION,
                        AccessKind.ACCESS_KIND_LOCKS)
                .map(kind -> Grant.newBuilder()
                        .setKind(kind)
                        .addActions(AccessAction.ACCESS_ACTION_READ)
                        .addActions(AccessAction.ACCESS_ACTION_WRITE)
                        .addActions(AccessAction.ACCESS_ACTION_MANAGE)
                        .setNames(names)
                        .build())
                .toArray(Grant[]::new);
    }
}
