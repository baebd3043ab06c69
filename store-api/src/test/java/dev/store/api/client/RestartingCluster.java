package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.api.v1.WatchGrpc;
import dev.store.network.TcpProxy;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Three fake members behind proxies, which become unreachable together, and return without serving their connections. */
final class RestartingCluster {
    /** These streams stay open without a message. */
    private static final Set<String> SILENT = Set.of("HeartbeatStream", "Subscribe", "Watch");

    final FakeLeaseService.State leases = new FakeLeaseService.State();
    private final List<Member> members = new ArrayList<>();
    private long restartNanos;

    /** One member. Its counts start with the restart. */
    final class Member implements ServerInterceptor {
        private final FakeMember server;
        private final TcpProxy proxy;
        private final List<String> calls = new CopyOnWriteArrayList<>();
        private int earlierConnections;
        private volatile boolean ignoresCalls;
        private volatile @Nullable ErrorCode refusal;

        private Member(ServerCredentials credentials) throws IOException {
            server = FakeMember.secured(
                    new FakeStore(),
                    credentials,
                    this,
                    new FakeLeaseService(leases),
                    new Registry(),
                    new SubscriptionsGrpc.SubscriptionsImplBase() {},
                    new WatchGrpc.WatchImplBase() {});
            proxy = TcpProxy.to(URI.create("//" + server.endpoint()).getPort());
        }

        void ignoreCalls() {
            ignoresCalls = true;
        }

        void refuse(ErrorCode code) {
            refusal = code;
        }

        int calls(String method) {
            return Collections.frequency(calls, method);
        }

        private int connections() {
            return proxy.accepted() - earlierConnections;
        }

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
            calls.add(method);
            ErrorCode code = refusal;
            if (code != null) {
                StatusRuntimeException error = GrpcErrors.toGrpc(new StoreException(code, "scripted"));
                call.close(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
            }
            return code != null || ignoresCalls || SILENT.contains(method)
                    ? new ServerCall.Listener<>() {}
                    : next.startCall(call, headers);
        }
    }

    private static final class Registry extends DiscoveryGrpc.DiscoveryImplBase {
        @Override
        public void register(RegisterRequest request, StreamObserver<RegisterResponse> out) {
            out.onNext(RegisterResponse.getDefaultInstance());
            out.onCompleted();
        }
    }

    /** Starts the members, and returns a builder for their client. */
    StoreClientBuilder start(ServerCredentials credentials) throws IOException {
        for (int i = 0; i < 3; i++) {
            members.add(new Member(credentials));
        }
        return StoreClient.builder()
                .endpoints(
                        members.stream().map(member -> member.proxy.endpoint()).toList())
                .timeout(Duration.ofMinutes(1));
    }

    /** Makes all members unreachable. */
    void stop() {
        members.forEach(member -> member.proxy.refuse(true));
        members.forEach(member -> member.proxy.drop());
    }

    /**
     * Makes all members unreachable for this time, and until the client has tried each twice. They then accept connections, but serve
     * none until {@link #resume}.
     *
     * @return the member that the client connects to
     */
    Member restart(Duration downtime) throws InterruptedException {
        stop();
        Thread.sleep(downtime.toMillis());
        await(() -> members.stream().allMatch(member -> member.proxy.refused() >= 2));
        for (Member member : members) {
            member.calls.clear();
            member.earlierConnections = member.proxy.accepted();
            member.proxy.hang(true);
        }
        restartNanos = System.nanoTime();
        members.forEach(member -> member.proxy.refuse(false));
        await(() -> connections() > 0);
        return members.stream()
                .filter(member -> member.connections() > 0)
                .findFirst()
                .orElseThrow();
    }

    void resume(Predicate<Member> selected) {
        members.stream().filter(selected).forEach(member -> member.proxy.hang(false));
    }

    /** The connections that all members have accepted since the restart. */
    int connections() {
        return members.stream().mapToInt(Member::connections).sum();
    }

    int callsElsewhere(Member excluded, String method) {
        return members.stream()
                .filter(member -> member != excluded)
                .mapToInt(member -> member.calls(method))
                .sum();
    }

    Duration sinceRestart() {
        return Duration.ofNanos(System.nanoTime() - restartNanos);
    }

    /** Polls until the test's timeout. */
    void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(10);
        }
    }

    void close() throws InterruptedException {
        for (Member member : members) {
            member.proxy.close();
            member.server.close();
        }
    }
}
