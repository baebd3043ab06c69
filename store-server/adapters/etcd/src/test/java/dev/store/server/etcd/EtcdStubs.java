package dev.store.server.etcd;

import com.google.protobuf.ByteString;
import dev.store.server.etcd.v3.AuthGrpc;
import dev.store.server.etcd.v3.ClusterGrpc;
import dev.store.server.etcd.v3.Compare;
import dev.store.server.etcd.v3.DeleteRangeRequest;
import dev.store.server.etcd.v3.ElectionGrpc;
import dev.store.server.etcd.v3.KVGrpc;
import dev.store.server.etcd.v3.LeaseGrpc;
import dev.store.server.etcd.v3.LockGrpc;
import dev.store.server.etcd.v3.MaintenanceGrpc;
import dev.store.server.etcd.v3.PutRequest;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RequestOp;
import dev.store.server.etcd.v3.TxnRequest;
import dev.store.server.etcd.v3.WatchGrpc;
import io.grpc.ManagedChannel;
import java.time.Duration;

/** The generated stubs of etcd's services on one connection, with helpers that build requests. */
public record EtcdStubs(ManagedChannel channel) {
    private static final Duration CALL = Duration.ofSeconds(20);

    public KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(CALL);
    }

    public WatchGrpc.WatchStub watch() {
        return WatchGrpc.newStub(channel);
    }

    public LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(CALL);
    }

    public LeaseGrpc.LeaseStub leaseStreams() {
        return LeaseGrpc.newStub(channel);
    }

    ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(Duration.ofSeconds(60));
    }

    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(CALL);
    }

    public AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(channel).withDeadlineAfter(CALL);
    }

    public LockGrpc.LockBlockingStub locks() {
        return LockGrpc.newBlockingStub(channel).withDeadlineAfter(CALL);
    }

    public LockGrpc.LockFutureStub waitingLocks() {
        return LockGrpc.newFutureStub(channel);
    }

    public ElectionGrpc.ElectionBlockingStub elections() {
        return ElectionGrpc.newBlockingStub(channel).withDeadlineAfter(CALL);
    }

    public ElectionGrpc.ElectionFutureStub waitingElections() {
        return ElectionGrpc.newFutureStub(channel);
    }

    public long put(String key, String value) {
        return kv().put(putOf(key, value).build()).getHeader().getRevision();
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static PutRequest.Builder putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    }

    public static RangeRequest.Builder rangeOf(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key));
    }

    public static RangeRequest.Builder rangeOf(String key, String end) {
        return rangeOf(key).setRangeEnd(bytes(end));
    }

    public static DeleteRangeRequest.Builder deleteOf(String key, String end) {
        return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    }

    public static RequestOp op(PutRequest.Builder put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    public static RequestOp op(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    public static RequestOp op(DeleteRangeRequest.Builder delete) {
        return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
    }

    public static RequestOp op(TxnRequest.Builder txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    public static Compare.Builder modifiedAt(String key, long revision) {
        return Compare.newBuilder()
                .setKey(bytes(key))
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(revision);
    }

    public static Compare.Builder valueIs(String key, String value) {
        return Compare.newBuilder()
                .setKey(bytes(key))
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.EQUAL)
                .setValue(bytes(value));
    }
}
