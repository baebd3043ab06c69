package dev.store.server.keys.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.locks.LockSpec;
import dev.store.api.v1.DescribeLockRequest;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LockResponse;
import dev.store.api.v1.LockWaiter;
import dev.store.network.TcpProxy;
import dev.store.server.keys.locks.LockCaller.Pending;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests locks while leaders change and members stop. */
@Timeout(120)
@Order(1) // Its long waits would otherwise come last.
@Tag("slow")
class LockLeaderChangeTest {
    private static final String LOCK = "lock";

    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.withNamespacePerTest(3);

    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = SHARED.get();
    }

    @Test
    void queuePositionsSurviveAMemberShutdown() throws IOException {
        Node stopping = cluster.leader();
        List<Node> others =
                cluster.nodes().stream().filter(node -> node != stopping).toList();
        LockCaller holder = LockCaller.at(others.get(0), "holder");
        long token = holder.lock(LOCK).get().getToken();
        LockCaller moved = LockCaller.at(stopping, "moved");
        Pending<LockResponse> interrupted = moved.lock(LOCK);
        awaitWaiters(others.get(0), 1);
        Pending<LockResponse> behind = LockCaller.at(others.get(1), "behind").lock(LOCK);
        awaitWaiters(others.get(0), 2);

        stopping.stop();

        assertThat(interrupted.failure().code()).isIn(ErrorCode.NOT_READY, ErrorCode.CONNECTION_LOST);
        cluster.leader();
        assertThat(waiters(others.get(0))).containsExactly("moved", "behind");
        LockCaller again = moved.movedTo(others.get(1));
        Pending<LockResponse> second = again.lock(LOCK);
        holder.unlock(LOCK, token);
        LockResponse held = second.get();
        assertThat(held.getToken()).isGreaterThan(token);
        assertThat(behind.isDone()).isFalse();
        again.unlock(LOCK, held.getToken());
        assertThat(behind.get().getToken()).isGreaterThan(held.getToken());
    }

    @Test
    void callsThatWaitAreServedAfterAChangeOfLeader() {
        LockCaller holder = LockCaller.at(cluster.leader(), "holder");
        long token = holder.lock(LOCK).get().getToken();
        List<LockCaller> callers = cluster.nodes().stream()
                .map(node -> LockCaller.at(node, "at-" + node.name()))
                .toList();
        List<Pending<LockResponse>> waiting = new java.util.ArrayList<>();
        for (LockCaller caller : callers) {
            waiting.add(caller.lock(LOCK));
            awaitWaiters(cluster.node(0), waiting.size());
        }
        Node target = cluster.follower();
        cluster.handLeadershipTo(target);

        holder.unlock(LOCK, token);
        for (int i = 0; i < callers.size(); i++) {
            LockResponse held = waiting.get(i).get();
            assertThat(held.getToken()).isGreaterThan(token);
            token = held.getToken();
            callers.get(i).unlock(LOCK, token);
        }
    }

    @Test
    void retriedCallAfterAChangeOfLeaderFindsTheLockItWasGranted() {
        LockCaller a = LockCaller.at(cluster.leader(), "a");
        LockRequest.Builder request = a.request(LOCK)
                .setOperation(
                        dev.store.api.v1.OperationId.newBuilder().setClientId(5).setSequence(1));
        long token = a.send(request).get().getToken();
        a.node.stop();

        LockResponse again = a.movedTo(cluster.follower()).send(request).get();

        assertThat(again.getToken()).isEqualTo(token);
        assertThat(waiters(cluster.leader())).isEmpty();
    }

    @Test
    void positionKeptByAStoppedMemberIsReleasedOnTimeout() throws IOException {
        Node stopping = cluster.leader();
        String other = cluster.follower().clientEndpoint();
        LockCaller.at(cluster.follower(), "holder").lock(LOCK).get();
        try (TcpProxy door = TcpProxy.to(Integer.parseInt(stopping.clientEndpoint()
                        .substring(stopping.clientEndpoint().lastIndexOf(':') + 1)));
                StoreClient client = StoreClient.builder()
                        .endpoints(List.of(door.endpoint(), other))
                        .namespace(SHARED.namespace())
                        .inOrder()
                        .build()) {
            // Keep the lease alive, so that its expiry cannot hide a leaked entry.
            client.locks().lock(LockSpec.shared("kept")).join();
            var tried = client.locks()
                    .tryLock(LockSpec.exclusive(LOCK).owner("gone").atMost(Duration.ofSeconds(1)));
            awaitWaiters(cluster.follower(), 1);

            // The client does not notice that the member stops, and contacts another one after its timeout.
            door.hang(true);
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(stopping::stop);

            assertThat(tried.join()).isEmpty();
            awaitWaiters(cluster.leader(), 0);
            door.close();
            stopped.join();
        }
    }

    private static List<String> waiters(Node node) {
        return LockCaller.stub(node)
                .describeLock(DescribeLockRequest.newBuilder().setName(LOCK).build())
                .getWaitersList()
                .stream()
                .map(LockWaiter::getOwner)
                .toList();
    }

    private static void awaitWaiters(Node node, int count) {
        TestCluster.await(count + " waiters", () -> waiters(node).size() == count);
    }
}
