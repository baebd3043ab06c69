package dev.store.server.core.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.ReplicaInfo;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets calls in once this node has something to answer from. One that waits to be added to a cluster, or to be filled, stands
 * in clients' lists like any other, and would tell them that there is no service, no lock and no key.
 */
public final class Admission implements ServerInterceptor {
    /** These tell of the node itself. */
    private static final Set<String> ALWAYS =
            Set.of("store.v1.Maintenance/Status", "etcdserverpb.Maintenance/Status", "etcdserverpb.Maintenance/Alarm");

    /** Health and reflection. */
    private static final String ALWAYS_PREFIX = "grpc.";

    private final Supplier<ReplicaInfo> replica;
    private volatile boolean open;

    /** @param replica the replica, as it has just been started */
    public Admission(Supplier<ReplicaInfo> replica) {
        this.replica = replica;
        this.open = replica.get().appliedIndex() >= 0;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!open && !tellsOfTheNode(call.getMethodDescriptor().getFullMethodName())) {
            ReplicaInfo info = replica.get();
            // Who has a state may be between two leaders just now: the call waits for the next one, as at any other
            // member.
            open = info.ready() || info.appliedIndex() >= 0;
            if (!open && !tellsOfTheMembers(call.getMethodDescriptor(), info)) {
                throw new StoreException(ErrorCode.NOT_READY, waitsFor(info));
            }
        }
        return next.startCall(call, headers);
    }

    private static boolean tellsOfTheNode(String method) {
        return ALWAYS.contains(method) || method.startsWith(ALWAYS_PREFIX);
    }

    /** One that waits for the others knows who they are. */
    private static boolean tellsOfTheMembers(MethodDescriptor<?, ?> method, ReplicaInfo info) {
        return method.getFullMethodName().equals("store.v1.Cluster/Members") && !info.waitsToJoin();
    }

    /** What a node without any state waits for. */
    static String waitsFor(ReplicaInfo info) {
        if (info.waitsToJoin()) {
            return "node \"" + info.name() + "\" waits to be added to a cluster: " + info.joinCommand();
        }
        return "member \"" + info.name() + "\" has no state yet: "
                + (info.leader() == null ? "no leader is known" : "it is being sent by \"" + info.leader() + "\"");
    }
}
