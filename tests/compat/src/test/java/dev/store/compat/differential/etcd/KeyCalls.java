package dev.store.compat.differential.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;

/** Sends a request of the KV or lease service to the method that takes its type. */
final class KeyCalls {
    /** jetcd lacks this method. On the wire, its response is a {@link ResponseOp} that holds a range response. */
    private static final MethodDescriptor<RangeRequest, ResponseOp> RANGE_STREAM = MethodDescriptor.newBuilder(
                    KVGrpc.getRangeMethod().getRequestMarshaller(),
                    ProtoUtils.marshaller(ResponseOp.getDefaultInstance()))
            .setFullMethodName("etcdserverpb.KV/RangeStream")
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .build();

    private KeyCalls() {}

    static Message send(EtcdConnection server, Message request) {
        return switch (request) {
            case RangeRequest range -> server.kv().range(range);
            case PutRequest put -> server.kv().put(put);
            case DeleteRangeRequest delete -> server.kv().deleteRange(delete);
            case TxnRequest txn -> server.kv().txn(txn);
            case CompactionRequest compaction -> server.kv().compact(compaction);
            case LeaseGrantRequest grant -> server.leases().leaseGrant(grant);
            case LeaseRevokeRequest revoke -> server.leases().leaseRevoke(revoke);
            case LeaseKeepAliveRequest keepAlive ->
                ClientCalls.blockingServerStreamingCall(
                                server.channel(), LeaseGrpc.getLeaseKeepAliveMethod(), options(), keepAlive)
                        .next();
            default -> comparable(server.leases().leaseTimeToLive((LeaseTimeToLiveRequest) request));
        };
    }

    /** The chunks of a {@code RangeStream} call, merged. */
    static RangeResponse rangeStream(EtcdConnection server, RangeRequest request) {
        RangeResponse.Builder merged = RangeResponse.newBuilder();
        ClientCalls.blockingServerStreamingCall(server.channel(), RANGE_STREAM, options(), request)
                .forEachRemaining(chunk -> merged.mergeFrom(chunk.getResponseRange()));
        return merged.build();
    }

    /** etcd lists the keys in no particular order, and the remaining time depends on the moment of the call. */
    private static LeaseTimeToLiveResponse comparable(LeaseTimeToLiveResponse response) {
        boolean isRunning =
                response.getTTL() > response.getGrantedTTL() / 2 && response.getTTL() <= response.getGrantedTTL();
        return response.toBuilder()
                .setTTL(isRunning ? response.getGrantedTTL() : response.getTTL())
                .clearKeys()
                .addAllKeys(response.getKeysList().stream()
                        .sorted(ByteString.unsignedLexicographicalComparator())
                        .toList())
                .build();
    }

    private static CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(EtcdConnection.TIMEOUT);
    }
}
