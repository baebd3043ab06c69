package dev.store.server.kernel.multiplex;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.SubscriptionError;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.TrafficSubscriber;
import dev.store.raft.Caller;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.memory.OpenCalls;
import dev.store.server.kernel.stream.RequestStream;
import dev.store.server.kernel.stream.SlowConsumerDetector;
import dev.store.server.kernel.subscription.SubscribedClients;
import dev.store.server.kernel.subscription.Subscriber;
import dev.store.server.kernel.subscription.Subscription;
import dev.store.server.kernel.subscription.Topic;
import dev.store.server.kernel.subscription.Topics;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream that carries many subscriptions. Those that have a message take turns, so a large snapshot does not hold
 * up the others, and small messages share a response. The next request is read only while the client reads its
 * responses, which bounds the errors that wait to be sent.
 */
final class MultiplexedStream extends RequestStream<SubscribeRequest, UpdateFrame> implements SubscribedClients.Client {
    private static final Logger LOG = LoggerFactory.getLogger(MultiplexedStream.class);
    /** A response is larger only if it holds a single message. */
    private static final int FRAME_BYTES = 32 * 1024;
    /** After this many commands or messages, the stream yields the thread to other streams. */
    private static final int STEPS_PER_TURN = 64;

    /** What all streams of a member share. */
    record Dependencies(
            Topics topics, Authorizer authorizer, OpenCalls memory, Executor executor, LongSupplier nanoClock) {}

    private final Caller caller;
    private final String userAgent;
    private final Dependencies shared;
    private final SlowConsumerDetector slowConsumer;
    /** The subscriptions that may have a message or an error, each at most once. */
    private final Queue<Slot> ready = new ConcurrentLinkedQueue<>();

    /** Changed only by the pump. */
    private final Map<Long, Slot> slots = new ConcurrentHashMap<>();

    // Accessed only by the pump.
    /** The commands of the current request that have not been executed. */
    private Queue<SubscriptionCommand> commands = new ArrayDeque<>(0);
    /** The denied commands of the current request, and later ones for the same ids. They are repeated after the others. */
    private final Map<Long, List<SubscriptionCommand>> deferred = new HashMap<>();
    /** Set while the deferred commands are repeated. Once this member has caught up, denials are final. */
    private @Nullable CompletableFuture<?> caughtUp;
    /** Completes when all subscriptions that have asked for a turn to load are done. */
    private CompletableFuture<?> loadsSent = CompletableFuture.completedFuture(null);
    /** The response that is being assembled; null between turns. */
    private @Nullable UpdateFrame frame;

    /** The place of one subscription in the stream. */
    private final class Slot implements Subscriber {
        private final long id;
        private final int field;
        private final AtomicBoolean queued = new AtomicBoolean();
        private volatile @Nullable Throwable failure;
        private String namespace = caller.namespace();
        /** Null once it has ended. */
        private volatile @Nullable Subscription subscription;

        private int reservedBytes;

        Slot(SubscriptionCommand start) {
            this.id = start.getId();
            // A kind of subscription has the same field number in commands and in updates.
            this.field = start.getCommandCase().getNumber();
        }

        void enqueue() {
            if (queued.compareAndSet(false, true)) {
                ready.add(this);
            }
        }

        @Override
        public void wake() {
            enqueue();
            MultiplexedStream.this.wake();
        }

        @Override
        public void fail(Throwable cause) {
            failure = cause;
            wake();
        }

        @Override
        public CompletableFuture<?> turnToLoad(CompletableFuture<?> sent) {
            CompletableFuture<?> earlier = loadsSent;
            loadsSent = CompletableFuture.allOf(earlier, sent);
            return earlier;
        }

        void close() {
            if (subscription != null) {
                subscription.close();
                subscription = null;
                shared.memory().releaseSubscription(reservedBytes);
            }
        }
    }

    MultiplexedStream(
            ServerCallStreamObserver<UpdateFrame> call, Caller caller, String userAgent, Dependencies shared) {
        super(call, shared.executor());
        this.userAgent = userAgent;
        this.caller = caller;
        this.shared = shared;
        this.slowConsumer = new SlowConsumerDetector(shared.nanoClock());
    }

    @Override
    public TrafficSubscriber identity() {
        return TrafficSubscriber.newBuilder()
                .setPrincipal(caller.principal())
                .setAddress(caller.address())
                .setUserAgent(userAgent)
                .build();
    }

    @Override
    public Stream<SubscribedClients.Interest> interests() {
        return slots.values().stream()
                .flatMap(slot -> Stream.ofNullable(slot.subscription))
                .flatMap(Subscription::interests);
    }

    @Override
    protected void work() {
        slowConsumer.update(call().isReady());
        if (slowConsumer.hasTimedOut()) {
            throw SlowConsumerDetector.error("subscriptions", "subscribe again");
        }
        takeTurn(this::executeNext);
        takeTurn(this::pullNext);
        flush();
        slowConsumer.update(call().isReady());
        finishIfDone();
    }

    private void takeTurn(BooleanSupplier step) {
        for (int steps = 0; steps < STEPS_PER_TURN; steps++) {
            if (!isWritable() || !step.getAsBoolean()) {
                return;
            }
        }
        wake();
    }

    /** Returns false if no command can be executed now. */
    private boolean executeNext() {
        if (commands.isEmpty()) {
            SubscribeRequest request = nextRequest();
            if (request == null) {
                return false;
            }
            requireAtMostLimit("commands", request.getCommandsCount());
            commands = new ArrayDeque<>(request.getCommandsList());
        } else if (caughtUp == null || caughtUp.isDone()) {
            SubscriptionCommand command = commands.remove();
            if (deferred.containsKey(command.getId()) || !execute(command)) {
                deferred.computeIfAbsent(command.getId(), id -> new ArrayList<>())
                        .add(command);
            }
        } else {
            return false;
        }
        if (commands.isEmpty()) {
            finishRequest();
        }
        return true;
    }

    private void finishRequest() {
        if (deferred.isEmpty()) {
            commands = new ArrayDeque<>(0);
            caughtUp = null;
            call().request(1);
        } else {
            deferred.values().forEach(commands::addAll);
            deferred.clear();
            caughtUp = shared.authorizer().catchUp();
            var _ = caughtUp.whenComplete((done, failure) -> wake());
        }
    }

    /** Returns false if the command must be repeated after this member has caught up. */
    private boolean execute(SubscriptionCommand command) {
        return switch (command.getCommandCase()) {
            case SERVICES, TRAFFIC, CONFIG -> open(command);
            case ACK, CANCEL -> {
                update(command);
                yield true;
            }
            case COMMAND_NOT_SET ->
                throw invalid("command: not set (expected: one of services, traffic, config, ack, cancel)");
        };
    }

    private boolean open(SubscriptionCommand command) {
        if (slots.containsKey(command.getId())) {
            throw invalid("id: " + command.getId() + " (expected: an id that no subscription of this stream has)");
        }
        Slot slot = new Slot(command);
        try {
            requireAtMostLimit("subscriptions on this stream", slots.size() + 1);
            return start(slot, shared.topics().of(command), command);
        } catch (RuntimeException e) {
            end(slot, e);
            return true;
        }
    }

    private <Q> boolean start(Slot slot, Topic<Q> topic, SubscriptionCommand command) {
        Q request = topic.request().apply(command);
        Caller subscriber = caller.in(topic.namespace().apply(request));
        slot.namespace = subscriber.namespace();
        if (!authorize(subscriber, topic, request)) {
            return false;
        }
        Subscription opened = topic.factory().open(subscriber, request, slot);
        slot.subscription = opened;
        int bytes = opened.sizeBytes();
        shared.memory().reserveSubscription(bytes);
        slot.reservedBytes = bytes;
        slots.put(slot.id, slot);
        slot.enqueue();
        return true;
    }

    /** Like the authorizer, catches up with the leader before it denies, in case the permission is new. */
    private <Q> boolean authorize(Caller subscriber, Topic<Q> topic, Q request) {
        Authorizer authorizer = shared.authorizer();
        StoreException denial = authorizer.denial(subscriber, topic.permission(), request);
        if (denial == null) {
            return true;
        }
        boolean enforced = authorizer.table().mode() == AccessMode.ACCESS_MODE_ENFORCE;
        if (enforced) {
            if (caughtUp == null) {
                return false;
            }
            // If catching up failed, the denial may be wrong, and that failure sends the client to another member.
            caughtUp.join();
        }
        authorizer.reportDenial(subscriber, topic.method().getFullMethodName(), denial, enforced);
        if (enforced) {
            throw denial;
        }
        return true;
    }

    private void update(SubscriptionCommand command) {
        if (command.hasCancel() && !command.getCancel()) {
            throw invalid("cancel: false (expected: true)");
        }
        Slot slot = slots.get(command.getId());
        if (slot == null) {
            return;
        }
        if (command.hasCancel()) {
            slots.remove(slot.id);
            slot.close();
            return;
        }
        try {
            Objects.requireNonNull(slot.subscription).acknowledge(command.getAck());
        } catch (RuntimeException e) {
            end(slot, e);
        }
    }

    /** Returns false if no subscription is ready. */
    private boolean pullNext() {
        Slot slot = ready.poll();
        if (slot == null) {
            return false;
        }
        // Cleared first, so that a change during the pull queues the slot again.
        slot.queued.set(false);
        Subscription subscription = slot.subscription;
        if (subscription == null) {
            return true;
        }
        Throwable failure = slot.failure;
        ByteString message = null;
        try {
            message = failure == null ? subscription.next() : null;
        } catch (RuntimeException e) {
            failure = e;
        }
        if (failure != null) {
            end(slot, failure);
        } else if (message != null) {
            send(slot, slot.field, message);
            slot.enqueue();
        }
        return true;
    }

    private void end(Slot slot, Throwable cause) {
        slots.remove(slot.id);
        slot.close();
        StoreException error = GrpcErrors.fromGrpc(cause);
        if (error.code() == ErrorCode.INTERNAL) {
            LOG.error("subscription failed: namespace={}", slot.namespace, cause);
        }
        SubscriptionError message = SubscriptionError.newBuilder()
                .setReason(error.code().name())
                .setMessage(String.valueOf(error.getMessage()))
                .putAllMetadata(error.details())
                .build();
        send(slot, SubscriptionUpdate.ERROR_FIELD_NUMBER, message.toByteString());
    }

    private void send(Slot slot, int field, ByteString message) {
        if (frame != null
                && (frame.size() + message.size() > FRAME_BYTES
                        || !frame.namespace().equals(slot.namespace))) {
            flush();
        }
        if (frame == null) {
            frame = new UpdateFrame(
                    slot.namespace, shared.authorizer().table().mode() == AccessMode.ACCESS_MODE_OBSERVE);
        }
        frame.add(slot.id, field, message);
        if (frame.size() >= FRAME_BYTES) {
            flush();
        }
    }

    private void flush() {
        UpdateFrame full = frame;
        frame = null;
        if (full != null) {
            call().onNext(full);
        }
    }

    @Override
    protected boolean endsAfterLastRequest() {
        return commands.isEmpty() && slots.isEmpty();
    }

    @Override
    protected void release() {
        // A subscriber may disconnect right after it has rejected a canary version.
        for (SubscribeRequest last = nextRequest(); last != null; last = nextRequest()) {
            last.getCommandsList().stream()
                    .limit(Limits.SUBSCRIPTIONS_PER_STREAM)
                    .forEach(commands::add);
        }
        for (SubscriptionCommand command : commands) {
            Slot slot = command.hasAck() ? slots.get(command.getId()) : null;
            if (slot != null && slot.subscription != null) {
                slot.subscription.acknowledgeLast(command.getAck());
            }
        }
        slots.values().forEach(Slot::close);
        slots.clear();
        ready.clear();
    }

    private static void requireAtMostLimit(String what, int count) {
        if (count > Limits.SUBSCRIPTIONS_PER_STREAM) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    what + ": " + count + " (expected: at most " + Limits.SUBSCRIPTIONS_PER_STREAM + ")");
        }
    }

    private static StoreException invalid(String message) {
        return new StoreException(ErrorCode.INVALID_ARGUMENT, message);
    }
}
