package dev.store.server.node.warmup;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.HeartbeatResponse;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.Port;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionsGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.ThreadLocalRandom;

/** The requests that the warm-up sends to a {@link ScratchNode}. */
final class WarmUpRequests {
    private static final String NAME = "warm-up";
    private static final ByteString VALUE = ByteString.copyFrom(new byte[64]);
    private static final ConfigKey ENTRY =
            ConfigKey.newBuilder().setGroup(NAME).setName(NAME).build();
    private static final int KEYS = 50;
    private static final int SERVICES = 7;

    private final Channel channel;
    private final boolean etcd;

    WarmUpRequests(Channel channel, boolean etcd) {
        this.channel = channel;
        this.etcd = etcd;
    }

    /** Writes and reads a key, with each enabled API in turn. */
    void useKey(int round) {
        ByteString key = ByteString.copyFromUtf8(NAME + round % KEYS);
        if (etcd && round % 2 == 0) {
            call(
                    dev.store.server.etcd.v3.KVGrpc.getPutMethod(),
                    dev.store.server.etcd.v3.PutRequest.newBuilder()
                            .setKey(key)
                            .setValue(VALUE)
                            .build());
        } else {
            call(
                    KVGrpc.getPutMethod(),
                    PutRequest.newBuilder()
                            .setOperation(operation())
                            .setPut(Put.newBuilder().setKey(key).setValue(VALUE))
                            .build());
            call(KVGrpc.getGetMethod(), GetRequest.newBuilder().setKey(key).build());
        }
    }

    /** Does what an application does first: it subscribes, registers and sends a heartbeat. Then its configuration changes. */
    void startApplication(int round) throws InterruptedException, StatusException {
        String service = NAME + round % SERVICES;
        InstanceRef ref = InstanceRef.newBuilder()
                .setService(service)
                .setNode(NAME + round)
                .setId(NAME)
                .setRegistration(NAME)
                .build();
        BlockingClientCall<SubscribeRequest, SubscribeResponse> subscriptions =
                ClientCalls.blockingBidiStreamingCall(channel, SubscriptionsGrpc.getSubscribeMethod(), options());
        BlockingClientCall<HeartbeatRequest, HeartbeatResponse> heartbeats =
                ClientCalls.blockingBidiStreamingCall(channel, DiscoveryGrpc.getHeartbeatStreamMethod(), options());
        try {
            subscriptions.write(subscribe(service));
            subscriptions.read();
            call(DiscoveryGrpc.getRegisterMethod(), register(ref));
            heartbeats.write(HeartbeatRequest.newBuilder().addRefs(ref).build());
            heartbeats.read();
            call(
                    ConfigGrpc.getPublishMethod(),
                    ConfigPublishRequest.newBuilder()
                            .addDrafts(ConfigDraft.newBuilder()
                                    .setKey(ENTRY)
                                    .setContent(ByteString.copyFromUtf8(NAME + round)))
                            .build());
            subscriptions.read();
        } finally {
            subscriptions.cancel("the round is over", null);
            heartbeats.cancel("the round is over", null);
        }
    }

    private static SubscribeRequest subscribe(String service) {
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder();
        request.addCommandsBuilder().setId(1).getServicesBuilder().setService(service);
        request.addCommandsBuilder().setId(2).getTrafficBuilder().addServices(service);
        request.addCommandsBuilder()
                .setId(3)
                .getConfigBuilder()
                .addEntries(ENTRY)
                .getInstanceBuilder()
                .setId(NAME);
        return request.build();
    }

    private static RegisterRequest register(InstanceRef ref) {
        return RegisterRequest.newBuilder()
                .setOperation(operation())
                .setRegistration(ref.getRegistration())
                .setInstance(Instance.newBuilder()
                        .setService(ref.getService())
                        .setNode(ref.getNode())
                        .setId(ref.getId())
                        .setAddress("127.0.0.1")
                        .addPorts(Port.newBuilder().setName("http").setNumber(80))
                        .putMetadata(NAME, NAME)
                        .setTtlMs(15_000))
                .build();
    }

    /** The id of a new client's first write. */
    private static OperationId operation() {
        return OperationId.newBuilder()
                .setClientId(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .setSequence(1)
                .build();
    }

    private <Q> void call(MethodDescriptor<Q, ?> method, Q request) {
        var _ = ClientCalls.blockingUnaryCall(channel, method, options(), request);
    }

    private static CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(WarmUp.CALL_TIMEOUT);
    }
}
