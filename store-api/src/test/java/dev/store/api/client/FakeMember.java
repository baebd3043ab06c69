package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Member;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.MembersResponse;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.PutResponse;
import dev.store.api.v1.RangeChunk;
import dev.store.api.v1.RangeRequest;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A fake member that speaks the real protocol over a real socket, with scripted faults. */
final class FakeMember implements AutoCloseable {
    /** A fault to inject into a call. */
    enum Fault {
        /** Fails the call without applying it. */
        REFUSE,
        /** Applies the call, then fails it. */
        APPLY_THEN_FAIL,
        /** Applies the call, then drops the connection without a response. */
        APPLY_THEN_DROP,
        /** Never responds. */
        HANG
    }

    private record Misbehaviour(Fault fault, ErrorCode code) {}

    /** Between the ranges of the other modules' tests, and below the kernel's ephemeral range. */
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(9_000 + ThreadLocalRandom.current().nextInt(1_500));

    private static final int LAST_PORT = 11_999;

    private final FakeStore store;
    private final long id;
    private final Queue<Misbehaviour> script = new ArrayDeque<>();
    private final List<Object> requests = new ArrayList<>();
    private final List<String> members = new ArrayList<>();
    private final ServerCredentials credentials;
    private final ServerInterceptor guard;
    private final int port;
    private Server server;
    private long reached = Long.MAX_VALUE;
    private @Nullable Misbehaviour always;
    private @Nullable ErrorCode streamFault;

    private FakeMember(
            FakeStore store, long id, ServerCredentials credentials, ServerInterceptor guard, BindableService... others)
            throws IOException {
        this.store = store;
        this.id = id;
        this.credentials = credentials;
        this.guard = guard;
        this.server = startOnUnusedPort(others);
        this.port = server.getPort();
    }

    static FakeMember start(FakeStore store, long id, BindableService... others) throws IOException {
        ServerInterceptor noOp = new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                return next.startCall(call, headers);
            }
        };
        return new FakeMember(store, id, InsecureServerCredentials.create(), noOp, others);
    }

    /** Creates a member with TLS, or with an interceptor that authenticates each call. */
    static FakeMember secured(
            FakeStore store, ServerCredentials credentials, ServerInterceptor guard, BindableService... others)
            throws IOException {
        return new FakeMember(store, 1, credentials, guard, others);
    }

    String endpoint() {
        return "127.0.0.1:" + port;
    }

    int port() {
        return port;
    }

    /** Injects a fault into the next call. */
    synchronized FakeMember next(Fault fault, ErrorCode code) {
        script.add(new Misbehaviour(fault, code));
        return this;
    }

    /** Injects a fault into every call. */
    synchronized FakeMember always(Fault fault, ErrorCode code) {
        always = new Misbehaviour(fault, code);
        return this;
    }

    /** Makes streamed ranges fail with this code after six entries. */
    synchronized FakeMember breakStreams(ErrorCode code) {
        streamFault = code;
        return this;
    }

    /** Makes the member lag at this revision. */
    synchronized FakeMember reached(long revision) {
        reached = revision;
        return this;
    }

    synchronized FakeMember members(List<String> endpoints) {
        members.addAll(endpoints);
        return this;
    }

    synchronized List<Object> requests() {
        return List.copyOf(requests);
    }

    /** Waits up to 10 s until the member has received this many requests. */
    synchronized void awaitRequests(int count) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (requests.size() < count) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                throw new AssertionError("requests: " + requests.size() + " (expected: " + count + ")");
            }
            wait(left);
        }
    }

    /** Returns when the port is free. The JDK closes a listening socket only at its selector's next turn, after gRPC has terminated. */
    void stop() throws InterruptedException {
        close();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!isPortFree() && System.nanoTime() - deadline < 0) {
            Thread.onSpinWait();
        }
    }

    private boolean isPortFree() {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    void startAgain() throws IOException {
        server = start(port);
    }

    @Override
    public void close() throws InterruptedException {
        server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }

    /** Never uses a port twice, so that a concurrent test cannot respond at the address of a stopped member. */
    private Server startOnUnusedPort(BindableService... others) throws IOException {
        while (true) {
            try {
                return start(NEXT_PORT.getAndIncrement(), others);
            } catch (IOException taken) {
                if (NEXT_PORT.get() > LAST_PORT) {
                    throw taken;
                }
            }
        }
    }

    private Server start(int port, BindableService... others) throws IOException {
        ServerBuilder<?> builder = Grpc.newServerBuilderForPort(port, credentials)
                .directExecutor()
                .intercept(guard)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .addService(new Kv())
                .addService(new Cluster());
        for (BindableService other : others) {
            builder.addService(other);
        }
        return builder.build().start();
    }

    private <R> void handle(Object request, StreamObserver<R> out, Supplier<R> action) {
        @Nullable Misbehaviour misbehaviour;
        synchronized (this) {
            requests.add(request);
            notifyAll();
            misbehaviour = script.isEmpty() ? always : script.remove();
        }
        try {
            if (misbehaviour == null) {
                out.onNext(action.get());
                out.onCompleted();
                return;
            }
            switch (misbehaviour.fault()) {
                case REFUSE -> fail(misbehaviour, out);
                case APPLY_THEN_FAIL -> {
                    var _ = action.get();
                    fail(misbehaviour, out);
                }
                case APPLY_THEN_DROP -> {
                    var _ = action.get();
                    server.shutdownNow();
                }
                case HANG -> {
                    // No response.
                }
            }
        } catch (StoreException e) {
            out.onError(GrpcErrors.toGrpc(e));
        }
    }

    private void fail(Misbehaviour misbehaviour, StreamObserver<?> out) {
        out.onError(GrpcErrors.toGrpc(new StoreException(misbehaviour.code(), "scripted by member " + id)));
    }

    private final class Kv extends KVGrpc.KVImplBase {
        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> out) {
            handle(request, out, () -> store.get(request, id, reached));
        }

        @Override
        public void streamRange(RangeRequest request, StreamObserver<RangeChunk> out) {
            @Nullable ErrorCode fault;
            synchronized (FakeMember.this) {
                requests.add(request);
                fault = streamFault;
            }
            List<KeyValue> entries = store.range(request.getRange());
            ServerCallStreamObserver<RangeChunk> stream = (ServerCallStreamObserver<RangeChunk>) out;
            int[] sent = {0};
            stream.setOnReadyHandler(() -> {
                while (stream.isReady() && sent[0] >= 0) {
                    int to = Math.min(entries.size(), sent[0] + 3);
                    RangeChunk.Builder chunk = RangeChunk.newBuilder()
                            .setHeader(store.header(id))
                            .addAllEntries(entries.subList(sent[0], to));
                    if (to == entries.size()) {
                        chunk.setTotal(to);
                    }
                    out.onNext(chunk.build());
                    sent[0] = to;
                    if (to == entries.size()) {
                        sent[0] = -1;
                        out.onCompleted();
                    } else if (fault != null && to >= 6) {
                        sent[0] = -1;
                        out.onError(GrpcErrors.toGrpc(new StoreException(fault, "scripted by member " + id)));
                    }
                }
            });
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> out) {
            handle(request, out, () -> store.put(request, id));
        }
    }

    private final class Cluster extends ClusterGrpc.ClusterImplBase {
        @Override
        public void members(MembersRequest request, StreamObserver<MembersResponse> out) {
            handle(request, out, () -> {
                MembersResponse.Builder response = MembersResponse.newBuilder().setHeader(store.header(id));
                for (String endpoint : members) {
                    response.addMembers(
                            Member.newBuilder().setName("n" + endpoint).setClientEndpoint(endpoint));
                }
                return response.build();
            });
        }
    }
}
