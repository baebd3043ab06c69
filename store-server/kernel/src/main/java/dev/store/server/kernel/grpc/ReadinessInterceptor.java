package dev.store.server.kernel.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.ReplicaInfo;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Rejects client calls with {@code NOT_READY} until this node has state to serve. A node that is waiting to join a
 * cluster, or to receive a snapshot, is already in clients' endpoint lists. Without this check it would report that no
 * service, lock or key exists.
 */
public final class ReadinessInterceptor implements ServerInterceptor {
    /** Methods that describe the node itself, and are always served. */
    private static final Set<String> ALWAYS =
            Set.of("store.v1.Maintenance/Status", "etcdserverpb.Maintenance/Status", "etcdserverpb.Maintenance/Alarm");

    /** The prefix of the health and reflection services, which are always served. */
    private static final String ALWAYS_PREFIX = "grpc.";

    private final Supplier<ReplicaInfo> replica;
    private final BooleanSupplier lacksAccessControl;
    private volatile boolean open;

    /**
     * @param replica supplies the status of the replica, which has just been started
     * @param lacksAccessControl whether that state lacks the access control that the node's settings require
     */
    public ReadinessInterceptor(Supplier<ReplicaInfo> replica, BooleanSupplier lacksAccessControl) {
        this.lacksAccessControl = lacksAccessControl;
        this.replica = replica;
        this.open = replica.get().appliedIndex() >= 0;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!open && !isNodeStatusMethod(call.getMethodDescriptor().getFullMethodName())) {
            ReplicaInfo info = replica.get();
            // A member that has state may be in the middle of an election. The call then waits for the new leader, as
            // it does on any other member.
            open = hasState(info);
            if (!open && !isKnownMemberList(call.getMethodDescriptor(), info)) {
                throw notReady(info);
            }
        }
        if (lacksAccessControl.getAsBoolean()
                && !isNodeStatusMethod(call.getMethodDescriptor().getFullMethodName())) {
            throw new StoreException(
                    ErrorCode.NOT_READY,
                    "member \"" + replica.get().name() + "\" serves no client until access control is enforced");
        }
        return next.startCall(call, headers);
    }

    /** Whether a member has state to serve. It never loses that. */
    public static boolean hasState(ReplicaInfo info) {
        return info.ready() || info.appliedIndex() >= 0;
    }

    /** The error of a member without state. */
    public static StoreException notReady(ReplicaInfo info) {
        return new StoreException(ErrorCode.NOT_READY, notReadyReason(info));
    }

    private static boolean isNodeStatusMethod(String method) {
        return ALWAYS.contains(method) || method.startsWith(ALWAYS_PREFIX);
    }

    /** A founding member that is waiting for its peers already knows the member list. */
    private static boolean isKnownMemberList(MethodDescriptor<?, ?> method, ReplicaInfo info) {
        return method.getFullMethodName().equals("store.v1.Cluster/Members") && !info.waitsToJoin();
    }

    /** Describes what a node without state is waiting for. */
    static String notReadyReason(ReplicaInfo info) {
        if (info.waitsToJoin()) {
            return "node \"" + info.name() + "\" is waiting to be added to a cluster: " + info.joinCommand();
        }
        return "member \"" + info.name() + "\" has no state yet: "
                + (info.leader() == null
                        ? "no leader is known"
                        : "it is receiving the state from \"" + info.leader() + "\"");
    }
}
