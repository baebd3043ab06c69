package dev.store.server.etcd.concurrency;

import static dev.store.server.etcd.EtcdStubs.bytes;
import static dev.store.server.etcd.EtcdStubs.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.store.server.etcd.EtcdErrorAssertions;
import dev.store.server.etcd.EtcdStubs;
import dev.store.server.etcd.v3.CampaignRequest;
import dev.store.server.etcd.v3.CampaignResponse;
import dev.store.server.etcd.v3.LeaderKey;
import dev.store.server.etcd.v3.LeaderRequest;
import dev.store.server.etcd.v3.LeaderResponse;
import dev.store.server.etcd.v3.LeaseGrantRequest;
import dev.store.server.etcd.v3.LeaseRevokeRequest;
import dev.store.server.etcd.v3.LockRequest;
import dev.store.server.etcd.v3.LockResponse;
import dev.store.server.etcd.v3.ProclaimRequest;
import dev.store.server.etcd.v3.ResignRequest;
import dev.store.server.etcd.v3.UnlockRequest;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.Status.Code;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests etcd's locks and elections, with callers on different members. */
@Timeout(60)
class EtcdLocksTest {
    @TempDir
    static Path directory;

    private static TestCluster cluster;

    private EtcdStubs here;
    private EtcdStubs there;
    private String name;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.start(directory, 3, Map.of());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void members(TestInfo test) {
        Node leader = cluster.leader();
        Node follower = cluster.follower();
        here = new EtcdStubs(leader.channel());
        there = new EtcdStubs(follower.channel());
        name = test.getTestMethod().orElseThrow().getName();
    }

    @Test
    void theFirstQueueKeyIsCreatedAboveRevisionOne() {
        // Waiters of etcd's client library read the keys created up to their own revision - 1, where 0 would mean no
        // bound.
        assertThat(here.elections()
                        .campaign(campaign(lease(), "one"))
                        .getLeader()
                        .getRev())
                .isGreaterThan(1);
    }

    private long lease() {
        return here.leases()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
    }

    private LockRequest lock(long lease) {
        return LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build();
    }

    private CampaignRequest campaign(long lease, String value) {
        return CampaignRequest.newBuilder()
                .setName(bytes(name))
                .setLease(lease)
                .setValue(bytes(value))
                .build();
    }

    private void awaitQueueLength(long count) {
        TestCluster.await(
                count + " keys in the queue",
                () -> here.kv().range(rangeOf(name + "/", name + "0").build()).getCount() == count);
    }

    private static ByteString keyOf(String name, long lease) {
        return bytes(name + "/" + Long.toHexString(lease));
    }

    @Test
    void unlockingGrantsTheLockToTheNextWaiter() throws Exception {
        long first = lease();
        LockResponse held = here.locks().lock(lock(first));
        ListenableFuture<LockResponse> second = there.waitingLocks().lock(lock(lease()));
        awaitQueueLength(2);
        ListenableFuture<LockResponse> third = here.waitingLocks().lock(lock(lease()));
        awaitQueueLength(3);

        assertThat(held.getKey()).isEqualTo(keyOf(name, first));
        assertThat(second.isDone()).isFalse();
        here.locks().unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
        LockResponse next = second.get(20, TimeUnit.SECONDS);
        assertThat(third.isDone()).isFalse();
        there.locks().unlock(UnlockRequest.newBuilder().setKey(next.getKey()).build());

        assertThat(third.get(20, TimeUnit.SECONDS).getHeader().getRevision())
                .isGreaterThan(next.getHeader().getRevision());
    }

    @Test
    void theNextWaiterGetsTheLockWhenTheHolderLosesItsLease() throws Exception {
        long first = lease();
        here.locks().lock(lock(first));
        ListenableFuture<LockResponse> second = there.waitingLocks().lock(lock(lease()));
        awaitQueueLength(2);

        here.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(first).build());

        assertThat(second.get(20, TimeUnit.SECONDS).getKey()).isNotEmpty();
    }

    @Test
    void lockingAgainWithTheSameLeaseSucceeds() {
        long lease = lease();
        LockResponse held = here.locks().lock(lock(lease));

        assertThat(there.locks().lock(lock(lease)).getKey()).isEqualTo(held.getKey());
    }

    @Test
    void anUncontendedLockIsGrantedAtTheRevisionOfItsKey() {
        LockResponse held = there.locks().lock(lock(lease()));

        assertThat(here.kv().range(rangeOf(name + "/", name + "0").build()).getKvsList())
                .singleElement()
                .satisfies(made -> {
                    assertThat(made.getKey()).isEqualTo(held.getKey());
                    assertThat(made.getCreateRevision())
                            .isEqualTo(held.getHeader().getRevision());
                });
    }

    @Test
    void aRequestWithoutALeaseGetsANewOne() {
        assertThat(here.locks().lock(lock(0)).getKey()).isNotEmpty();
    }

    @Test
    void aCancelledWaiterLeavesTheQueue() throws Exception {
        LockResponse held = here.locks().lock(lock(lease()));
        ListenableFuture<LockResponse> second = there.waitingLocks().lock(lock(lease()));
        awaitQueueLength(2);
        ListenableFuture<LockResponse> third = there.waitingLocks().lock(lock(lease()));
        awaitQueueLength(3);

        second.cancel(true);
        awaitQueueLength(2);
        here.locks().unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());

        assertThat(third.get(20, TimeUnit.SECONDS).getKey()).isNotEmpty();
    }

    @Test
    void aWaiterFailsWhenItLosesItsLease() {
        here.locks().lock(lock(lease()));
        long waiting = lease();
        ListenableFuture<LockResponse> second = there.waitingLocks().lock(lock(waiting));
        awaitQueueLength(2);

        here.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(waiting).build());

        assertThat(second)
                .failsWithin(java.time.Duration.ofSeconds(20))
                .withThrowableThat()
                .withMessageContaining("mutex: session is expired");
    }

    @Test
    void badLocksAreRefused() {
        EtcdErrorAssertions.expect(
                () -> here.locks().lock(lock(4711)), Code.NOT_FOUND, "etcdserver: requested lease not found");
        EtcdErrorAssertions.expect(
                () -> here.locks().lock(lock(-1)), Code.NOT_FOUND, "etcdserver: requested lease not found");
        EtcdErrorAssertions.expect(
                () -> here.locks().unlock(UnlockRequest.getDefaultInstance()),
                Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }

    @Test
    void theLeaderPublishesItsValueUntilItResigns() throws Exception {
        LeaderKey first = here.elections().campaign(campaign(lease(), "one")).getLeader();
        ListenableFuture<CampaignResponse> second = there.waitingElections().campaign(campaign(lease(), "two"));
        awaitQueueLength(2);
        LeaderRequest leaderRequest =
                LeaderRequest.newBuilder().setName(bytes(name)).build();
        Iterator<LeaderResponse> seen = there.elections().observe(leaderRequest);

        assertThat(first.getName()).isEqualTo(bytes(name));
        assertThat(first.getRev()).isPositive();
        assertThat(there.elections().leader(leaderRequest).getKv().getValue()).isEqualTo(bytes("one"));
        assertThat(seen.next().getKv().getValue()).isEqualTo(bytes("one"));
        here.elections()
                .proclaim(ProclaimRequest.newBuilder()
                        .setLeader(first)
                        .setValue(bytes("one and a half"))
                        .build());
        assertThat(seen.next().getKv().getValue()).isEqualTo(bytes("one and a half"));
        here.elections().resign(ResignRequest.newBuilder().setLeader(first).build());
        assertThat(seen.next().getKv().getValue()).isEqualTo(bytes("two"));
        assertThat(second.get(20, TimeUnit.SECONDS).getLeader().getRev()).isGreaterThan(first.getRev());
        EtcdErrorAssertions.expect(
                () -> here.elections()
                        .proclaim(ProclaimRequest.newBuilder().setLeader(first).build()),
                Code.UNKNOWN,
                "election: not leader");
    }

    @Test
    void aCampaignOfTheSameLeaseShowsTheNewValue() {
        long lease = lease();
        here.elections().campaign(campaign(lease, "one"));

        here.elections().campaign(campaign(lease, "two"));

        assertThat(here.elections()
                        .leader(LeaderRequest.newBuilder().setName(bytes(name)).build())
                        .getKv()
                        .getValue())
                .isEqualTo(bytes("two"));
    }

    @Test
    void anElectionWithoutCandidatesHasNoLeader() {
        EtcdErrorAssertions.expect(
                () -> here.elections()
                        .leader(LeaderRequest.newBuilder().setName(bytes(name)).build()),
                Code.UNKNOWN,
                "election: no leader");
        EtcdErrorAssertions.expect(
                () -> here.elections().resign(ResignRequest.getDefaultInstance()),
                Code.UNKNOWN,
                "\"leader\" field must be provided");
    }
}
