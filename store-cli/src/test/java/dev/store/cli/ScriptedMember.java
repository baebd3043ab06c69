package dev.store.cli;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionError;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.SubscriptionsGrpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A mock member: a real gRPC server whose responses the test scripts, and which records the requests. */
public final class ScriptedMember implements AutoCloseable {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Server server;
    private final List<String> authorizationHeaders = Collections.synchronizedList(new ArrayList<>());
    private final List<Object> requests = Collections.synchronizedList(new ArrayList<>());

    private ScriptedMember(ServerCredentials credentials, List<Stub<?, ?>> responses) throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .directExecutor()
                .intercept(new AuthorizationRecorder())
                .maxInboundMessageSize(8 << 20);
        Map<String, ServerServiceDefinition.Builder> services = new TreeMap<>();
        for (Stub<?, ?> response : responses) {
            response.addTo(services.computeIfAbsent(response.service(), ServerServiceDefinition::builder), requests);
        }
        services.values().forEach(service -> builder.addService(service.build()));
        server = builder.build().start();
    }

    /** Starts a plaintext member that handles the given methods. */
    public static ScriptedMember start(Stub<?, ?>... responses) throws IOException {
        return new ScriptedMember(InsecureServerCredentials.create(), List.of(responses));
    }

    /** Starts a TLS member that handles the given methods. */
    public static ScriptedMember startWithTls(ServerCredentials credentials, Stub<?, ?>... responses)
            throws IOException {
        return new ScriptedMember(credentials, List.of(responses));
    }

    /** Records the authorization header of each call. */
    private final class AuthorizationRecorder implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            authorizationHeaders.add(String.valueOf(headers.get(AUTHORIZATION)));
            return next.startCall(call, headers);
        }
    }

    /** Returns the received {@code authorization} headers, in order. */
    public List<String> authorizationHeaders() {
        return List.copyOf(authorizationHeaders);
    }

    /** A gRPC method and the script that responds to it. */
    public record Stub<Q, R>(MethodDescriptor<Q, R> method, BiConsumer<Q, StreamObserver<R>> script) {
        String service() {
            return String.valueOf(method.getServiceName());
        }

        void addTo(ServerServiceDefinition.Builder service, List<Object> requests) {
            ServerCalls.ServerStreamingMethod<Q, R> call = (request, observer) -> {
                requests.add(request);
                try {
                    script.accept(request, observer);
                } catch (StoreException e) {
                    observer.onError(GrpcErrors.toGrpc(e));
                }
            };
            if (method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING) {
                service.addMethod(method, ServerCalls.asyncBidiStreamingCall(observer -> eachRequest(call, observer)));
                return;
            }
            service.addMethod(
                    method.toBuilder()
                            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                            .build(),
                    ServerCalls.asyncServerStreamingCall(call));
        }

        /** Runs the script as soon as a request arrives, because the client of a bidirectional stream keeps its side open. */
        private StreamObserver<Q> eachRequest(
                ServerCalls.ServerStreamingMethod<Q, R> call, StreamObserver<R> observer) {
            return new StreamObserver<>() {
                @Override
                public void onNext(Q request) {
                    call.invoke(request, observer);
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    public static <Q, R> Stub<Q, R> unary(MethodDescriptor<Q, R> method, Function<Q, R> response) {
        return new Stub<>(method, (request, observer) -> {
            observer.onNext(response.apply(request));
            observer.onCompleted();
        });
    }

    public static <Q, R> Stub<Q, R> stream(MethodDescriptor<Q, R> method, List<R> responses) {
        return new Stub<>(method, (request, observer) -> {
            responses.forEach(observer::onNext);
            observer.onCompleted();
        });
    }

    /** Fails each request with this error. */
    public static <Q, R> Stub<Q, R> failing(MethodDescriptor<Q, R> method, ErrorCode code, String message) {
        return new Stub<>(
                method, (request, observer) -> observer.onError(GrpcErrors.toGrpc(new StoreException(code, message))));
    }

    /** Starts a member that plans to create every draft, in steps of 64. The function handles both kinds of write. */
    public static ScriptedMember publishing(Function<ConfigPublishRequest, ConfigPublishResponse> publish)
            throws IOException {
        return start(
                unary(ConfigGrpc.getPlanMethod(), ScriptedMember::creations),
                unary(ConfigGrpc.getPublishMethod(), publish),
                unary(
                        ConfigGrpc.getApplyMethod(),
                        request -> ConfigApplyResponse.newBuilder()
                                .setHeader(ResponseHeader.newBuilder().setRevision(1))
                                .addAllOutcomes(publish.apply(ConfigPublishRequest.newBuilder()
                                                .addAllDrafts(request.getDraftsList())
                                                .build())
                                        .getOutcomesList())
                                .build()));
    }

    private static ConfigPlanResponse creations(ConfigPlanRequest request) {
        ConfigPlanResponse.Builder plan = ConfigPlanResponse.newBuilder();
        for (ConfigDraft draft : request.getSource().getDraftsList()) {
            if (plan.getItemsCount() % 64 == 0) {
                plan.addStepsBuilder();
            }
            plan.addItemsBuilder()
                    .setKey(draft.getKey())
                    .setAction(ConfigPlanItem.Action.ACTION_CREATE)
                    .setDraft(draft.toBuilder().clearContent())
                    .setStep(plan.getStepsCount() - 1);
        }
        return plan.build();
    }

    /** Responds to each new subscription with these updates. */
    public static Stub<?, ?> subscriptions(List<SubscriptionUpdate.Builder> updates) {
        return new Stub<>(
                SubscriptionsGrpc.getSubscribeMethod(),
                (request, observer) -> request.getCommandsList().stream()
                        .filter(command -> command.hasServices() || command.hasConfig())
                        .forEach(command -> updates.forEach(update -> observer.onNext(SubscribeResponse.newBuilder()
                                .addUpdates(update.setId(command.getId()))
                                .build()))));
    }

    /** Ends each new subscription with this error. */
    public static Stub<?, ?> failingSubscriptions(ErrorCode code, String message) {
        return subscriptions(List.of(SubscriptionUpdate.newBuilder()
                .setError(SubscriptionError.newBuilder().setReason(code.name()).setMessage(message))));
    }

    /** Accepts each request and never responds. */
    public static <Q, R> Stub<Q, R> unresponsive(MethodDescriptor<Q, R> method) {
        return new Stub<>(method, (request, observer) -> {});
    }

    public String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    /** Returns the received requests, in order. */
    public List<Object> requests() {
        return List.copyOf(requests);
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
