package dev.store.cli.cluster;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Credentials;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a local node.
 *
 * @param pid the process id; 0 if the node is not running
 * @param status the node's status; null if it did not respond or denied the request
 * @param serving whether the health check reports SERVING; checked only if the status request was denied
 */
record NodeState(LocalNode node, long pid, @Nullable StatusResponse status, boolean serving) {
    private static final long TIMEOUT_MILLIS = 2_000;

    static NodeState of(LocalNode node, Credentials credentials) {
        long pid = PidFile.find(node).map(ProcessHandle::pid).orElse(0L);
        return pid == 0 ? new NodeState(node, 0, null, false) : query(node, pid, credentials);
    }

    static NodeState query(LocalNode node, long pid, Credentials credentials) {
        try (BlockingClient client = new BlockingClient(List.of(node.endpoint()), credentials, TIMEOUT_MILLIS)) {
            return new NodeState(
                    node,
                    pid,
                    client.unary(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
                    false);
        } catch (StoreException e) {
            boolean denied = e.code() == ErrorCode.PERMISSION_DENIED || e.code() == ErrorCode.UNAUTHENTICATED;
            return new NodeState(node, pid, null, denied && serving(node, credentials));
        }
    }

    private static boolean serving(LocalNode node, Credentials credentials) {
        try (BlockingClient client = new BlockingClient(List.of(node.endpoint()), credentials, TIMEOUT_MILLIS)) {
            return GrpcHealthCheck.isServing(client);
        } catch (StoreException e) {
            return false;
        }
    }

    /** Returns whether the node responds and knows a leader. */
    boolean hasLeader() {
        return serving || (status != null && !status.getLeader().isEmpty());
    }

    /** Returns a short description for the startup progress line. */
    String describe() {
        if (pid == 0) {
            return node.name() + " has exited";
        }
        if (status == null && !serving) {
            return node.name() + " is starting";
        }
        return node.name() + (hasLeader() ? " is ready" : " has no leader yet");
    }
}
