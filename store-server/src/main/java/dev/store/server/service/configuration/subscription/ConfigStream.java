package dev.store.server.service.configuration.subscription;

import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigChange;
import dev.store.api.v1.ConfigChangeKind;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import dev.store.raft.Caller;
import dev.store.server.core.stream.RequestStream;
import dev.store.server.service.configuration.request.ConfigRequests;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.EntryState;
import dev.store.server.service.configuration.state.EntryVersion;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC stream of one subscriber. Under backpressure, changes stay in the bounded queue of its {@link ConfigSubscriberState}.
 */
public final class ConfigStream extends RequestStream<ConfigSubscribeRequest, ConfigSubscribeResponse> {
    private static final int MESSAGE_BYTES = 1 << 20;
    private static final int MESSAGES_PER_TURN = 64;

    private final SubscriberContext context;
    private final Caller caller;

    private volatile @Nullable CompletableFuture<?> awaited;

    // Accessed only by the stream's send loop.
    private @Nullable ConfigSubscriberState subscriber;
    private Runnable releaseQuota = () -> {};
    private boolean starting;
    private boolean snapshotEndSent;
    private long reached;
    private DeliveryPlan.Trigger occasion = DeliveryPlan.Trigger.BEGIN;
    private Iterator<EntryState> states = List.<EntryState>of().iterator();
    /** The versions of one entry to send next, in order. */
    private final ArrayDeque<ConfigChange> ready = new ArrayDeque<>();

    public ConfigStream(
            ServerCallStreamObserver<ConfigSubscribeResponse> call,
            SubscriberContext context,
            Caller caller,
            Executor executor) {
        super(call, executor);
        this.context = context;
        this.caller = caller;
    }

    @Override
    protected void work() {
        takeRequests();
        write();
        finishIfDone();
    }

    @Override
    protected void release() {
        releaseQuota.run();
        if (subscriber != null) {
            context.subscriptions().remove(subscriber);
        }
        ready.clear();
    }

    private void takeRequests() {
        ConfigSubscribeRequest request;
        while ((request = nextRequest()) != null) {
            switch (request.getRequestCase()) {
                case START -> begin(request.getStart());
                case ACK -> acknowledged(request.getAck());
                case REQUEST_NOT_SET -> throw ConfigRequests.invalid("request", "not set", "one of start, ack");
            }
            call().request(1);
        }
    }

    private void acknowledged(ConfigAck ack) {
        ConfigSubscriberState running = subscriber;
        if (running == null) {
            throw ConfigRequests.invalid("request", "ack", "a start request before any ack");
        }
        ConfigRequests.entry(running.namespace(), ack.getKey());
        Long sent = running.knownVersion(EntryName.of(running.namespace(), ack.getKey()));
        if (sent == null || ack.getVersion() <= 0) {
            throw ConfigRequests.invalid(
                    "ack",
                    ack.getKey().getGroup() + "/" + ack.getKey().getName() + " version " + ack.getVersion(),
                    "a version that was sent");
        }
        running.acknowledged(
                ack.toBuilder()
                        .setFailure(ConfigRequests.sanitize(ack.getFailure()))
                        .build(),
                context.clock().getAsLong());
    }

    private void begin(ConfigSubscription subscription) {
        if (starting) {
            throw ConfigRequests.invalid("request", "start", "only one start request per stream");
        }
        starting = true;
        ConfigRequests.subscription(subscription);
        ConfigSubscriberState made =
                new ConfigSubscriberState(caller.in(subscription.getNamespace()), subscription, this::wake, this::stop);
        releaseQuota = context.quotas().watch(made.namespace());
        CompletableFuture<Long> fresh = context.fresh(subscription.getAtLeastRevision());
        await(fresh, () -> {
            if (made.isAheadOf(context.view())) {
                // Either this member lags behind the previous one, or the known versions are gone. A linearizable read
                // tells which.
                CompletableFuture<Long> newest = context.newest();
                await(newest, () -> begin(made, newest.join()));
            } else {
                begin(made, fresh.join());
            }
        });
    }

    private void begin(ConfigSubscriberState made, long startRevision) {
        context.view().withStableState(revision -> {
            // Later changes are queued for the subscriber. The current state is sent first.
            context.subscriptions().add(made);
            subscriber = made;
            reached = Math.max(revision, startRevision);
            states = made.currentStates(context.view()).iterator();
        });
    }

    /** Runs an action in the send loop when a future has completed. */
    private void await(CompletableFuture<?> future, Runnable then) {
        awaited = future;
        continuation = then;
        var unused = future.whenComplete((done, failure) -> wake());
    }

    private @Nullable Runnable continuation;

    /** Returns whether the awaited future is still pending. If it has completed, runs its action. */
    private boolean isWaiting() {
        CompletableFuture<?> future = awaited;
        if (future == null) {
            return false;
        }
        if (!future.isDone()) {
            return true;
        }
        Runnable then = Objects.requireNonNull(continuation);
        awaited = null;
        continuation = null;
        try {
            future.join();
        } catch (java.util.concurrent.CompletionException e) {
            throw GrpcErrors.fromGrpc(e);
        }
        then.run();
        // The action may have started another wait.
        return isWaiting();
    }

    private void write() {
        int messages = 0;
        while (isWritable() && !isWaiting() && subscriber != null) {
            if (messages++ == MESSAGES_PER_TURN) {
                wake();
                return;
            }
            ConfigSubscribeResponse message = nextMessage(subscriber);
            if (message == null) {
                return;
            }
            call().onNext(message);
        }
    }

    private @Nullable ConfigSubscribeResponse nextMessage(ConfigSubscriberState running) {
        ConfigSubscribeResponse.Builder message = ConfigSubscribeResponse.newBuilder();
        int bytes = 0;
        while (true) {
            while (bytes < MESSAGE_BYTES && !ready.isEmpty()) {
                ConfigChange change = ready.remove();
                bytes += change.getSerializedSize();
                message.addChanges(change);
            }
            if (bytes >= MESSAGE_BYTES) {
                break;
            }
            if (awaited != null && isWaiting()) {
                break;
            }
            if (!ready.isEmpty()) {
                continue;
            }
            if (states.hasNext()) {
                plan(running, states.next());
            } else if (occasion == DeliveryPlan.Trigger.BEGIN && !snapshotEndSent) {
                snapshotEndSent = true;
                message.setInStep(true);
                break;
            } else if (message.getChangesCount() > 0 || !nextStates(running)) {
                // Each message holds the changes of only one revision.
                break;
            }
        }
        if (message.getChangesCount() == 0 && !message.getInStep()) {
            return null;
        }
        return message.setHeader(context.headers().at(reached)).build();
    }

    private boolean nextStates(ConfigSubscriberState running) {
        if (running.takeLagged()) {
            occasion = DeliveryPlan.Trigger.LAGGED;
            context.view().withStableState(revision -> {
                // The current state includes the changes queued meanwhile. They are recognized as already sent later.
                reached = Math.max(reached, revision);
                states = running.currentStates(context.view()).iterator();
            });
            return true;
        }
        ConfigSubscriberState.Batch batch = running.next();
        if (batch == null) {
            return false;
        }
        // After a lag, the queue may still hold a state that is older than the one just sent.
        occasion = DeliveryPlan.Trigger.CHANGED;
        boolean overtaken = batch.revision() <= reached;
        reached = Math.max(reached, batch.revision());
        states = overtaken ? List.<EntryState>of().iterator() : batch.states().iterator();
        return true;
    }

    private void plan(ConfigSubscriberState running, EntryState state) {
        DeliveryPlan plan = DeliveryPlan.of(state, running.instance(), running.knownVersion(state.name()), occasion);
        if (plan.nothing()) {
            return;
        }
        ConfigChangeKind kind = Objects.requireNonNull(plan.kind());
        running.sent(state.name(), plan.number());
        EntryVersion version = plan.version();
        if (version == null) {
            ready.add(ConfigChange.newBuilder()
                    .setKind(kind)
                    .setEntry(ConfigEntry.newBuilder()
                            .setKey(state.name().toKey())
                            .setDeleted(true))
                    .build());
            return;
        }
        if (plan.from() == 0 && (version.cached() || version.entry().getSizeBytes() == 0)) {
            ready.add(change(running, version.entry(), kind));
            return;
        }
        CompletableFuture<SubscriberContext.History> history = context.history(state.name(), plan, reached);
        await(history, () -> {
            SubscriberContext.History found = history.join();
            ConfigChangeKind why = found.gap() ? ConfigChangeKind.CONFIG_CHANGE_KIND_GAP : kind;
            found.entries().forEach(entry -> ready.add(change(running, entry, why)));
            if (found.entries().isEmpty()) {
                // Retention has already deleted the version, so restart from the current state.
                running.markLagged();
            }
        });
    }

    private ConfigChange change(ConfigSubscriberState running, ConfigEntry entry, ConfigChangeKind kind) {
        ConfigEntry shape = running.withJson() ? context.json().with(entry) : entry;
        return ConfigChange.newBuilder().setEntry(shape).setKind(kind).build();
    }
}
