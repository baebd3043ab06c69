package dev.store.bench.fleet;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.api.v1.TrafficGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;

/** A gRPC proxy in front of a real node. It records the requests of one client, without their ids and revisions. */
final class RecordingProxy implements AutoCloseable {
    final Set<String> requests = new ConcurrentSkipListSet<>();
    /** The number of subscriptions that have received their end-of-snapshot marker. */
    final AtomicInteger snapshots = new AtomicInteger();

    /** Whether calls fail after the node has served them. */
    volatile boolean losesResponses;

    private final Map<ClientCall<?, ?>, String> calls = new ConcurrentHashMap<>();
    private final ManagedChannel node;
    private final Server server;

    RecordingProxy(String endpoint) throws IOException {
        node = NettyChannelBuilder.forTarget(endpoint).usePlaintext().build();
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        for (ServiceDescriptor service : List.of(
                DiscoveryGrpc.getServiceDescriptor(),
                TrafficGrpc.getServiceDescriptor(),
                ConfigGrpc.getServiceDescriptor(),
                SubscriptionsGrpc.getServiceDescriptor())) {
            ServerServiceDefinition.Builder methods = ServerServiceDefinition.builder(service);
            service.getMethods().forEach(method -> methods.addMethod(method, (call, headers) -> forward(call)));
            builder.addService(methods.build());
        }
        server = builder.build().start();
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    List<String> openCalls() {
        return calls.values().stream().sorted().toList();
    }

    void breakCalls() {
        List.copyOf(calls.keySet()).forEach(call -> call.cancel("broken by the test", null));
    }

    private <Q, R> ServerCall.Listener<Q> forward(ServerCall<Q, R> incoming) {
        String method = incoming.getMethodDescriptor().getFullMethodName();
        ClientCall<Q, R> outgoing = node.newCall(incoming.getMethodDescriptor(), CallOptions.DEFAULT);
        calls.put(outgoing, method);
        incoming.sendHeaders(new Metadata());
        outgoing.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        if (losesResponses) {
                            return;
                        }
                        incoming.sendMessage(response);
                        if (response instanceof SubscribeResponse shared) {
                            shared.getUpdatesList().forEach(RecordingProxy.this::countSnapshot);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        calls.remove(outgoing);
                        incoming.close(status.isOk() && !losesResponses ? status : Status.UNAVAILABLE, new Metadata());
                    }
                },
                new Metadata());
        outgoing.request(Integer.MAX_VALUE);
        incoming.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q request) {
                List<?> parts =
                        request instanceof SubscribeRequest shared ? shared.getCommandsList() : List.of(request);
                parts.forEach(part -> requests.add(method + " " + normalize(part)));
                outgoing.sendMessage(request);
            }

            @Override
            public void onHalfClose() {
                outgoing.halfClose();
            }
        };
    }

    private void countSnapshot(SubscriptionUpdate update) {
        if (update.getServices().getComplete()
                || update.getTraffic().getInStep()
                || update.getConfig().getInStep()) {
            snapshots.incrementAndGet();
        }
    }

    private static String normalize(Object request) {
        return request.toString()
                .replaceAll("(^id|client_id|registration): .*", "$1")
                .replaceAll("at_least_revision: .*", "")
                .replaceAll("\\s+", " ");
    }

    @Override
    public void close() {
        server.shutdownNow();
        node.shutdownNow();
    }
}
