package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.AccessStatusRequest;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Grant;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseInfo;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.LeaseKeepAliveResult;
import dev.store.api.v1.LeaseListRequest;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LockResponse;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RenewLockRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import io.grpc.Channel;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that one team cannot renew or inspect the leases of another, through any gRPC interface. */
class LeaseOwnersTest extends OneNode {
    private TestAccessControl permissions;
    private Channel a;
    private Channel b;

    @BeforeEach
    void twoTeams() {
        permissions = TestAccessControl.enforce(node());
        permissions
                .role(
                        "a",
                        write(AccessKind.ACCESS_KIND_KEYS, "a"),
                        write(AccessKind.ACCESS_KIND_LOCKS, "a"),
                        write(AccessKind.ACCESS_KIND_SERVICES, "a"))
                .role(
                        "b",
                        write(AccessKind.ACCESS_KIND_KEYS, "b"),
                        grant(AccessAction.ACCESS_ACTION_READ, AccessKind.ACCESS_KIND_LOCKS, "a"))
                .token("a", "a")
                .token("b", "b");
        a = permissions.as("a");
        b = permissions.as("b");
    }

    @Test
    void aCallerThatOnlySeesALockCannotKeepItHeld() {
        LockResponse held = lock();

        assertDenied(() -> keepAlive(b, held.getLeaseId()));
        assertDenied(() -> etcdKeepAlive(b, held.getLeaseId()));
        assertThat(timeToLive(b, held.getLeaseId())).isPositive();
        assertThat(keepAlive(a, held.getLeaseId())).isPositive();
        assertThat(etcdKeepAlive(a, held.getLeaseId())).isPositive();
        assertThat(keepAlive(permissions.as("root"), held.getLeaseId())).isPositive();
    }

    @Test
    void aDeniedLeaseDoesNotFailTheOtherLeasesOfItsRequest() {
        long foreign = lease(a);
        long own = lease(b);
        long missing = 1;
        LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder()
                .addAllLeaseIds(List.of(foreign, own, missing, own, foreign))
                .build();
        long denialsBefore = observed();

        assertThat(AdapterCalls.call(b, LeaseGrpc.getKeepAliveMethod(), request)
                        .join()
                        .getResultsList())
                .extracting(
                        LeaseKeepAliveResult::getLeaseId,
                        LeaseKeepAliveResult::getTtlMs,
                        LeaseKeepAliveResult::getDenied)
                .containsExactly(
                        tuple(foreign, 0L, true),
                        tuple(own, 60_000L, false),
                        tuple(missing, 0L, false),
                        tuple(own, 60_000L, false),
                        tuple(foreign, 0L, true));
        assertThat(observed()).isEqualTo(denialsBefore + 1);
    }

    @Test
    void aRivalForTheSameLockCannotRenewIt() {
        LockResponse held = lock();
        permissions.role("rival", write(AccessKind.ACCESS_KIND_LOCKS, "a")).token("rival", "rival");
        RenewLockRequest renew = RenewLockRequest.newBuilder()
                .setName(name())
                .setOwner("me")
                .setLeaseId(held.getLeaseId())
                .setToken(held.getToken())
                .build();

        assertDenied(() -> LocksGrpc.newBlockingStub(permissions.as("rival")).renewLock(renew));
        assertThat(LocksGrpc.newBlockingStub(a).renewLock(renew).getTtlMs()).isPositive();
    }

    @Test
    void anEmptyLeaseIsShownToItsTeamOnlyAlsoAfterARotation() {
        long lease = lease(a);
        permissions.token("a-next", "a").revoke("a");
        Channel next = permissions.as("a-next");

        assertDenied(() -> timeToLive(b, lease));
        assertDenied(() -> keepAlive(b, lease));
        assertThat(LeaseGrpc.newBlockingStub(b)
                        .list(LeaseListRequest.getDefaultInstance())
                        .getLeasesList())
                .extracting(LeaseInfo::getLeaseId)
                .doesNotContain(lease);
        assertThat(LeaseGrpc.newBlockingStub(next)
                        .list(LeaseListRequest.getDefaultInstance())
                        .getLeasesList())
                .extracting(LeaseInfo::getLeaseId)
                .contains(lease);
        assertThat(keepAlive(next, lease)).isPositive();
        assertThat(keepAlive(b, lease + 1)).isZero();
    }

    @Test
    void aLeaseWithoutAnOwnerIsRenewedByCallersThatMayChangeItsKeys() {
        mode(AccessMode.ACCESS_MODE_OFF);
        long lease = lease(node().channel());
        put(node().channel(), "a/" + name(), lease);
        mode(AccessMode.ACCESS_MODE_ENFORCE);

        assertThat(keepAlive(a, lease)).isPositive();
        assertDenied(() -> keepAlive(b, lease));
    }

    @Test
    void aDeploymentToolDeregistersAnInstanceThatAnotherPrincipalRegistered() {
        permissions.role("deploy", write(AccessKind.ACCESS_KIND_SERVICES, "a")).token("deploy", "deploy");
        var _ = DiscoveryGrpc.newBlockingStub(a)
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService("a-api")
                                .setNode("n")
                                .setId("1")
                                .setAddress("10.0.0.1")
                                .setTtlMs(60_000))
                        .build());

        assertThat(DiscoveryGrpc.newBlockingStub(permissions.as("deploy"))
                        .deregister(DeregisterRequest.newBuilder()
                                .setRef(InstanceRef.newBuilder()
                                        .setService("a-api")
                                        .setNode("n")
                                        .setId("1"))
                                .build())
                        .getFound())
                .isTrue();
    }

    @Test
    void observeModeCountsEachWouldBeDenialOnce() {
        mode(AccessMode.ACCESS_MODE_OBSERVE);
        long lease = lease(a);
        put(a, "a/" + name(), lease);
        long before = observed();

        put(b, "b/" + name(), lease);
        assertThat(observed()).isEqualTo(before + 1);
        assertThat(keepAlive(b, lease)).isPositive();
        assertThat(observed()).isEqualTo(before + 2);
        // Both the authorizer and the state machine find this one.
        put(b, "a/" + name(), 0);
        assertThat(observed()).isEqualTo(before + 3);
    }

    private long observed() {
        return AccessGrpc.newBlockingStub(permissions.as("root"))
                .accessStatus(AccessStatusRequest.getDefaultInstance())
                .getRefused();
    }

    private void mode(AccessMode mode) {
        var _ = AccessGrpc.newBlockingStub(permissions.as("root"))
                .setAccessMode(SetAccessModeRequest.newBuilder().setMode(mode).build());
    }

    private LockResponse lock() {
        return LocksGrpc.newBlockingStub(a)
                .lock(LockRequest.newBuilder()
                        .setName(name())
                        .setOwner("me")
                        .setTtlMs(60_000)
                        .build());
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining("PERMISSION_DENIED");
    }

    private static long lease(Channel by) {
        return LeaseGrpc.newBlockingStub(by)
                .grant(LeaseGrantRequest.newBuilder().setTtlMs(60_000).build())
                .getLeaseId();
    }

    private static long timeToLive(Channel by, long lease) {
        return LeaseGrpc.newBlockingStub(by)
                .timeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setLeaseId(lease).build())
                .getRemainingMs();
    }

    private static long keepAlive(Channel by, long lease) {
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().addLeaseIds(lease).build();
        return AdapterCalls.call(by, LeaseGrpc.getKeepAliveMethod(), request)
                .join()
                .getResults(0)
                .getTtlMs();
    }

    private static long etcdKeepAlive(Channel by, long lease) {
        var request = dev.store.server.etcd.v3.LeaseKeepAliveRequest.newBuilder()
                .setID(lease)
                .build();
        return AdapterCalls.call(by, dev.store.server.etcd.v3.LeaseGrpc.getLeaseKeepAliveMethod(), request)
                .join()
                .getTTL();
    }

    private static void put(Channel by, String key, long lease) {
        var _ = KVGrpc.newBlockingStub(by)
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setLeaseId(lease))
                        .build());
    }

    private static Grant write(AccessKind kind, String prefix) {
        return grant(AccessAction.ACCESS_ACTION_WRITE, kind, prefix);
    }

    private static Grant grant(AccessAction action, AccessKind kind, String prefix) {
        return Grant.newBuilder()
                .setKind(kind)
                .addActions(action)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .build();
    }
}
