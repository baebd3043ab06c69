package dev.store.compat.migration;

import com.google.protobuf.ByteString;
import dev.store.harness.Await;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** An etcd client on jetcd's stubs. */
final class EtcdClient implements Client {
    private final ManagedChannel connection;
    private Channel channel;

    EtcdClient(int port) {
        connection = ManagedChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .build();
        channel = connection;
    }

    EtcdClient withToken(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
        return this;
    }

    EtcdClient asRoot() {
        return withToken(AuthGrpc.newBlockingStub(connection)
                .withWaitForReady()
                .withDeadlineAfter(Await.TIMEOUT)
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName("root")
                        .setPassword("root")
                        .build())
                .getToken());
    }

    private KVGrpc.KVBlockingStub keys() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(Await.TIMEOUT);
    }

    @Override
    public void put(String key, String value) {
        keys().put(PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .build());
    }

    long putWithLease(String key, long ttlSeconds) {
        long lease = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
                .getID();
        keys().put(PutRequest.newBuilder().setKey(bytes(key)).setLease(lease).build());
        return lease;
    }

    LeaseTimeToLiveResponse timeToLive(long lease) {
        return LeaseGrpc.newBlockingStub(channel)
                .leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).build());
    }

    @Override
    public void delete(String key) {
        keys().deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    void keepAlive(long lease) {
        var call = ClientCalls.blockingBidiStreamingCall(
                channel, LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT.withDeadlineAfter(Await.TIMEOUT));
        try {
            call.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            call.read();
            call.halfClose();
        } catch (InterruptedException | StatusException e) {
            throw new IllegalStateException(e);
        }
    }

    void compact() {
        keys().compact(CompactionRequest.newBuilder()
                .setRevision(Long.parseLong(state()))
                .build());
    }

    @Override
    public Map<String, String> read(String prefix) {
        return range(prefix).getKvsList().stream()
                .collect(Collectors.toMap(
                        entry -> entry.getKey().toString(StandardCharsets.ISO_8859_1),
                        entry -> entry.getValue().toString(StandardCharsets.ISO_8859_1)
                                + List.of(
                                        entry.getCreateRevision(),
                                        entry.getModRevision(),
                                        entry.getVersion(),
                                        entry.getLease())));
    }

    @Override
    public String state() {
        return Long.toString(range("none").getHeader().getRevision());
    }

    long countAt(String key, long revision) {
        return keys().range(RangeRequest.newBuilder()
                        .setKey(bytes(key))
                        .setRevision(revision)
                        .build())
                .getCount();
    }

    /** The first response of a watch after its creation. */
    WatchResponse watchFrom(String key, long revision) throws InterruptedException, StatusException {
        var watch = ClientCalls.blockingBidiStreamingCall(
                channel, WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withDeadlineAfter(Await.TIMEOUT));
        WatchRequest.Builder request = WatchRequest.newBuilder();
        request.getCreateRequestBuilder().setKey(bytes(key)).setStartRevision(revision);
        watch.write(request.build());
        watch.read();
        return watch.read();
    }

    private RangeResponse range(String prefix) {
        return keys().range(RangeRequest.newBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(bytes(prefix + "~"))
                .build());
    }

    /** One byte for each character, so that a test can write invalid UTF-8. */
    private static ByteString bytes(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
