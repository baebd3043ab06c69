package dev.store.raft.consensus.ratis.transport;

import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses every call on the Raft port that is not an RPC between members, before reading its message. Ratis also serves
 * its own client and admin protocols on that port. Those could bypass the state machine's checks, remove members or
 * stop them.
 */
final class MemberRpcFilter implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String service = call.getMethodDescriptor().getServiceName();
        if (RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(service)) {
            return next.startCall(call, headers);
        }
        call.close(
                Status.PERMISSION_DENIED.withDescription(
                        "service: " + service + " (expected: a call between members; clients use client.listen)"),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
