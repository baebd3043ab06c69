package dev.store.server.kernel.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.admission.AdmissionQueue;
import dev.store.server.kernel.admission.ConnectionTable;
import dev.store.server.kernel.admission.Lane;
import dev.store.server.kernel.admission.LoadMonitor;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.memory.OpenCalls;
import dev.store.server.kernel.transport.ConnectionRegistry;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.InProcessSocketAddress;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Admits calls by their {@link WorkClass}: against the connection limits, against the memory for calls, and at the pace of the event loop. */
final class CallAdmission implements ServerInterceptor {
    /** The header of a health check with which a client asks whether it could move to this member. */
    private static final Metadata.Key<String> PROBE = Metadata.Key.of("store-probe", Metadata.ASCII_STRING_MARSHALLER);

    /** The calls of a connection that are entitled to a reserve. */
    private static final AttributeKey<ReserveShare> SHARE = AttributeKey.valueOf("store-reserve-share");

    private final ConnectionRegistry connections;
    private final ConnectionTable table;
    private final AdmissionQueue queue;
    private final OpenCalls calls;
    private final LoadMonitor load;
    private final Function<MethodDescriptor<?, ?>, WorkClass> classes;

    /** Keeps one connection from taking a whole reserve. */
    private record ReserveShare(AtomicInteger heartbeats, AtomicInteger other) {
        static final int CALLS = 16;

        static AtomicInteger of(@Nullable Channel connection, WorkClass work) {
            if (connection == null || work == WorkClass.SUBSCRIPTION) {
                return new AtomicInteger();
            }
            ReserveShare share = connection.attr(SHARE).get();
            if (share == null) {
                share = new ReserveShare(new AtomicInteger(), new AtomicInteger());
                connection.attr(SHARE).set(share);
            }
            return work == WorkClass.HEARTBEAT ? share.heartbeats : share.other;
        }
    }

    CallAdmission(
            ConnectionRegistry connections,
            ConnectionTable table,
            AdmissionQueue queue,
            OpenCalls calls,
            LoadMonitor load,
            Function<MethodDescriptor<?, ?>, WorkClass> classes) {
        this.classes = classes;
        this.connections = connections;
        this.queue = queue;
        this.table = table;
        this.calls = calls;
        this.load = load;
    }

    /** An interceptor for peer services. It refuses nothing, and keeps the connection of an older member from looking idle. */
    ServerInterceptor forMembers() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                Channel connection = connections.of(call.getAttributes());
                table.begin(connection, WorkClass.MEMBER, ConnectionTable.Protocol.GRPC);
                Context context = connection == null
                        ? Context.current()
                        : Context.current().withValue(GrpcPort.MEMBER_LOOP, connection.eventLoop());
                return start(() -> Contexts.interceptCall(context, call, headers, next), () -> table.end(connection));
            }
        };
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Channel connection = connections.of(call.getAttributes());
        if (connection != null && Lane.of(connection) == Lane.CONTROL) {
            throw new StoreException(ErrorCode.UNIMPLEMENTED, "this connection is for calls between members");
        }
        WorkClass work = classify(call.getMethodDescriptor(), headers, isInProcess(call));
        Runnable release;
        try {
            release = acquire(connection, work);
        } catch (StoreException e) {
            load.noteRefusal(e);
            // A connection that has used up its share is refused for its own behavior, which must not extend leases.
            if (work == WorkClass.HEARTBEAT && ReserveShare.of(connection, work).get() < ReserveShare.CALLS) {
                load.noteDelay();
            }
            throw e;
        }
        // Unary calls are not paced, so that requests for a lock keep their order.
        boolean paced = work == WorkClass.SUBSCRIPTION
                && !call.getMethodDescriptor().getType().serverSendsOneMessage();
        return start(
                () -> connection != null && paced
                        ? pace(connection, call, headers, next)
                        : next.startCall(call, headers),
                release);
    }

    private WorkClass classify(MethodDescriptor<?, ?> method, Metadata headers, boolean fromAdapter) {
        WorkClass work = classes.apply(method);
        if (work == WorkClass.ADMINISTRATION && headers.containsKey(PROBE)) {
            return WorkClass.SUBSCRIPTION;
        }
        // An adapter's heartbeat may need reads and writes too.
        String vital = fromAdapter && work == WorkClass.CHANGE ? headers.get(GrpcPort.VITAL_WORK) : null;
        return vital == null ? work : WorkClass.valueOf(vital);
    }

    private static boolean isInProcess(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress;
    }

    /** Takes the room for a call, and returns the action that releases it. */
    private Runnable acquire(@Nullable Channel connection, WorkClass work) {
        AtomicInteger share = ReserveShare.of(connection, work);
        boolean reserved = share.get() < ReserveShare.CALLS;
        calls.begin(work, reserved);
        try {
            table.begin(connection, work, ConnectionTable.Protocol.GRPC);
        } catch (StoreException e) {
            calls.end(work, reserved);
            throw e;
        }
        share.incrementAndGet();
        return () -> {
            share.decrementAndGet();
            table.end(connection);
            calls.end(work, reserved);
        };
    }

    private <Q, A> ServerCall.Listener<Q> pace(
            Channel connection, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return queue.tryStart(connection.eventLoop(), AdmissionQueue.Kind.SUBSCRIPTION)
                ? next.startCall(call, headers)
                : new WaitingCall<>(call).enqueue(queue, connection, next, headers);
    }

    /** Starts a call, and runs an action when it has ended. gRPC invokes exactly one of the two callbacks. */
    private static <Q> ServerCall.Listener<Q> start(Supplier<ServerCall.Listener<Q>> handler, Runnable ended) {
        try {
            return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(handler.get()) {
                @Override
                public void onCancel() {
                    ended.run();
                    super.onCancel();
                }

                @Override
                public void onComplete() {
                    ended.run();
                    super.onComplete();
                }
            };
        } catch (RuntimeException | Error e) {
            ended.run();
            throw e;
        }
    }
}
