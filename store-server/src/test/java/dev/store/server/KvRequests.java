package dev.store.server;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.CompactRequest;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.HashRequest;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.LeaseListRequest;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeChunk;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotRequest;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Builds the requests of {@link OneNodeTest}. */
final class KvRequests {
    private KvRequests() {}

    static PutRequest put(ByteString key, ByteString value) {
        return PutRequest.newBuilder()
                .setPut(Put.newBuilder().setKey(key).setValue(value))
                .build();
    }

    static LeaseGrantRequest grant(long ttlMs) {
        return LeaseGrantRequest.newBuilder().setTtlMs(ttlMs).build();
    }

    static TxnRequest txn(int puts) {
        Txn.Builder txn = Txn.newBuilder();
        for (int i = 0; i < puts; i++) {
            txn.addThen(TxnOp.newBuilder().setPut(Put.newBuilder().setKey(key("txn/" + i))));
        }
        return TxnRequest.newBuilder().setTxn(txn).build();
    }

    static TxnRequest largeTxn() {
        Txn.Builder txn = Txn.newBuilder();
        for (int i = 0; i < 2; i++) {
            txn.addThen(TxnOp.newBuilder()
                    .setPut(Put.newBuilder().setKey(key("txn/" + i)).setValue(value(Limits.REQUEST_BYTES / 2))));
        }
        return TxnRequest.newBuilder().setTxn(txn).build();
    }

    static TxnRequest duplicate() {
        TxnOp.Builder put = TxnOp.newBuilder().setPut(Put.newBuilder().setKey(key("twice")));
        return TxnRequest.newBuilder()
                .setTxn(Txn.newBuilder().addThen(put).addThen(put))
                .build();
    }

    static RangeRequest range(KeySelector keys) {
        return range(keys, range -> {});
    }

    static RangeRequest range(KeySelector keys, java.util.function.Consumer<Range.Builder> more) {
        Range.Builder range = Range.newBuilder().setKeys(keys);
        more.accept(range);
        return RangeRequest.newBuilder().setRange(range).build();
    }

    static KeySelector prefix(String prefix) {
        return KeySelector.newBuilder().setPrefix(key(prefix)).build();
    }

    static KeySelector span(String start, String end) {
        return KeySelector.newBuilder()
                .setSpan(KeySpan.newBuilder().setStart(key(start)).setEnd(key(end)))
                .build();
    }

    static ByteString key(String key) {
        return ByteString.copyFromUtf8(key);
    }

    static ByteString value(int size) {
        return bytes(size);
    }

    static ByteString bytes(int size) {
        byte[] bytes = new byte[size];
        java.util.Arrays.fill(bytes, (byte) 'x');
        return ByteString.copyFrom(bytes);
    }

}
