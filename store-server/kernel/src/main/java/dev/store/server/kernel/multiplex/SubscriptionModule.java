package dev.store.server.kernel.multiplex;

import dev.store.api.error.StoreException;
import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.raft.Caller;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.EncodedMarshaller;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.subscription.SubscribedClients;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The server module for {@code store.v1.Subscriptions}. */
public final class SubscriptionModule implements ServerModule {
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);
    private static final int USER_AGENT_CHARACTERS = 100;
    private final Set<MultiplexedStream> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    @Override
    public void open(ServerContext context, Ports ports) {
        MultiplexedStream.Dependencies shared = new MultiplexedStream.Dependencies(
                ports.topics(),
                context.authorizer(),
                ports.grpc().calls(),
                context.threads().watches(),
                System::nanoTime);
        MethodDescriptor<SubscribeRequest, SubscribeResponse> generated = SubscriptionsGrpc.getSubscribeMethod();
        MethodDescriptor<SubscribeRequest, UpdateFrame> method = generated.toBuilder(
                        generated.getRequestMarshaller(),
                        new EncodedMarshaller<>(UpdateFrame::size, UpdateFrame::writeTo))
                .build();
        // The stream checks the permissions of each subscription. The authorizer still checks the records in every
        // response, and closes the stream when the caller loses a permission.
        ports.grpc()
                .add(new ServiceMethods(SubscriptionsGrpc.getServiceDescriptor(), Caller.STORE)
                        .openWithHeaders(
                                method,
                                MethodPermission.anyPermission(),
                                headers -> (caller, call) -> start(
                                        new MultiplexedStream(call, caller, userAgent(headers), shared),
                                        ports.topics().clients()))
                        .as(WorkClass.SUBSCRIPTION)
                        .bound());
    }

    private static String userAgent(Metadata headers) {
        String agent = Objects.requireNonNullElse(headers.get(USER_AGENT), "");
        return agent.substring(0, Math.min(agent.length(), USER_AGENT_CHARACTERS));
    }

    private MultiplexedStream start(MultiplexedStream stream, SubscribedClients clients) {
        stream.start();
        streams.add(stream);
        clients.add(stream);
        var _ = stream.whenClosed().thenRun(() -> {
            streams.remove(stream);
            clients.remove(stream);
        });
        if (stopped) {
            stream.stop();
        }
        return stream;
    }

    @Override
    public void measure(MetricsCollector metrics) {
        metrics.gauge(
                "store_subscription_streams",
                "Number of multiplexed subscription streams on this member. A Java application has one.",
                streams.size());
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        streams.forEach(stream -> stream.fail(cause));
    }

    @Override
    public void stop() {
        stopped = true;
        streams.forEach(MultiplexedStream::stop);
    }
}
