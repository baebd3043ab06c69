package dev.store.jepsen.nemesis;

import com.google.protobuf.ByteString;
import dev.store.api.v1.DescribeLockRequest;
import dev.store.api.v1.LockMode;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.harness.Await;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import dev.store.harness.NodeClient;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A fault that opens more client connections than a node allows, and then closes them. Meanwhile the lock of a
 * dead holder must expire, and another member restarts and must reconnect to the node. Afterwards, the node must serve
 * that member and the rejected clients.
 */
final class ConnectionFloodFault {
    private static final Duration CALL = Duration.ofSeconds(5);
    private static final Duration LOCK_TTL = Duration.ofSeconds(3);

    /**
     * Generous for a busy machine, but well below {@code limits.lease-extension}, which must not apply to a lock. The
     * workload {@code lease} checks the exact bound during the same flood.
     */
    private static final Duration EXPIRY_TIMEOUT = Duration.ofMinutes(1);

    private ConnectionFloodFault() {}

    static String flood(FaultContext context) {
        List<Node> nodes = context.shuffled();
        Node crowded = nodes.get(0);
        Node returning = nodes.get(1);
        int clients = Integer.parseInt(crowded.setting("client.max-connections")) + 1;
        List<NodeClient> crowd = new ArrayList<>();
        NodeClient late = crowded.connect();
        try {
            int refused = 0;
            for (int i = 0; i < clients; i++) {
                NodeClient client = crowded.connect();
                crowd.add(client);
                refused += isRefused(client) ? 1 : 0;
            }
            if (refused == 0 || !isRefused(late)) {
                throw new IneffectiveFaultException(
                        crowded + " accepted " + clients + " connections and one more: the fault had no effect");
            }
            Duration held = abandonLock(returning, "crowd/" + context.random().nextInt(1_000_000));
            returning.kill();
            returning.start();
            context.sleepBetween(1_500, 3_000);
            crowd.forEach(NodeClient::close);
            crowd.clear();
            Await.until(
                    FaultContext.RECOVERY_TIMEOUT,
                    crowded + " to serve a client that it had rejected",
                    () -> put(late));
            Await.until(
                    FaultContext.RECOVERY_TIMEOUT, returning + " to reach " + crowded, () -> put(returning.client()));
            return refused + " of " + clients + " connections were rejected by " + crowded.name() + " while "
                    + returning.name() + " restarted; both served requests afterwards; a dead holder's lock expired"
                    + " after " + held.toMillis() + " ms";
        } finally {
            crowd.forEach(NodeClient::close);
            late.close();
        }
    }

    /** Takes a lock, never renews it, and returns the time until it was free again. */
    private static Duration abandonLock(Node node, String name) {
        LockRequest lock = LockRequest.newBuilder()
                .setName(name)
                .setOwner("dead")
                .setMode(LockMode.LOCK_MODE_EXCLUSIVE)
                .setTtlMs(LOCK_TTL.toMillis())
                .build();
        Await.until(
                FaultContext.RECOVERY_TIMEOUT,
                "the lock " + name,
                () -> locks(node).lock(lock).getToken() > 0);
        long start = System.nanoTime();
        DescribeLockRequest describe =
                DescribeLockRequest.newBuilder().setName(name).build();
        Await.until(
                EXPIRY_TIMEOUT,
                "the expiry of a dead holder's lock during a flood of connections",
                () -> locks(node).describeLock(describe).getHoldersCount() == 0);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static LocksGrpc.LocksBlockingStub locks(Node node) {
        return LocksGrpc.newBlockingStub(node.client().channel())
                .withDeadlineAfter(CALL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static boolean isRefused(NodeClient client) {
        try {
            return !put(client);
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
        }
    }

    private static boolean put(NodeClient client) {
        ByteString key = ByteString.copyFromUtf8("filler/crowd");
        return client.kv(CALL)
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(key).setValue(key))
                        .build())
                .isInitialized();
    }
}
