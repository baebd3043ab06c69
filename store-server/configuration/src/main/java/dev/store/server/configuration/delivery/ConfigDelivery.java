package dev.store.server.configuration.delivery;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigChangeKind;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.kernel.subscription.Subscriber;
import dev.store.server.kernel.subscription.Subscription;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changes that are queued for one configuration subscriber into messages. Under backpressure, they stay in the
 * bounded queue of its {@link ConfigSubscriberState}.
 */
public final class ConfigDelivery extends Subscription {
    static final int MESSAGE_BYTES = 1 << 20;

    private final SubscriberContext context;
    private final Caller caller;
    private final ReadFilter filter;
    private final Runnable releaseQuota;
    private final boolean acceptsGzip;
    private final int sizeBytes;
    /** Null until the view is recent enough. */
    private @Nullable ConfigSubscriberState subscriber;

    /** Null unless the subscriber resolves placeholders. */
    private final @Nullable ResolvedChanges resolved;

    /** Set from a request for data in the keyspace until that data has been sent. */
    private @Nullable CompletableFuture<Void> historySent;

    private boolean snapshotEndSent;
    /** Whether the last message has announced another one for its revision. */
    private boolean partialSent;

    private long reached;
    private DeliveryPlan.Trigger occasion = DeliveryPlan.Trigger.BEGIN;
    private Iterator<EntryState> states = List.<EntryState>of().iterator();
    /** The versions of one entry to send next, in order. */
    private final ArrayDeque<ChangeEncoder.Encoded> ready = new ArrayDeque<>(1);

    /** @param onStop runs when the node stops, or has lost its leader */
    public ConfigDelivery(
            SubscriberContext context, Caller caller, ConfigSubscription request, Subscriber stream, Runnable onStop) {
        super(stream);
        ConfigRequests.subscription(request);
        ConfigSubscriberState made = new ConfigSubscriberState(
                caller.in(request.getNamespace()),
                request,
                needed -> context.authorizer().permissions(caller).allows(needed),
                stream::wake,
                onStop);
        this.context = context;
        this.caller = caller;
        this.filter = context.authorizer().filter(caller, SubscriberContext.SUBSCRIBE);
        this.acceptsGzip = request.getAcceptGzip();
        this.resolved = request.getResolve() ? new ResolvedChanges(context, caller, filter, made, acceptsGzip) : null;
        this.sizeBytes = (resolved == null ? 1_400 : 1_800)
                + (resolved == null ? 500 : 1_300) * (request.getEntriesCount() + request.getGroupsCount())
                + 3 * request.getSerializedSize();
        this.releaseQuota = context.quotas().watch(made.namespace());
        CompletableFuture<Long> fresh = request.getSerializable()
                ? context.reached(request.getAtLeastRevision())
                : context.fresh(request.getAtLeastRevision());
        CompletableFuture<List<EntryState>> missing =
                fresh.thenCompose(revision -> context.deletedStates(made.missingFrom(context.view()), revision));
        await(missing, () -> {
            if (made.isAheadOf(context.view(), missing.join())) {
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
            takeCurrentStates(made);
        });
    }

    /** Continues with the states at the revision {@code reached}. The view must be locked. */
    private void takeCurrentStates(ConfigSubscriberState running) {
        List<EntryState> live = running.currentStates(context.view());
        CompletableFuture<List<EntryState>> deleted =
                context.deletedStates(running.missingFrom(context.view()), reached);
        await(
                deleted,
                () -> states =
                        Stream.concat(live.stream(), deleted.join().stream()).iterator());
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void close() {
        releaseQuota.run();
        if (subscriber != null) {
            context.subscriptions().remove(subscriber);
        }
        ready.clear();
        endTurnToLoad();
    }

    @Override
    public void acknowledge(ConfigAck ack) {
        ConfigSubscriberState running = subscriber;
        if (running == null) {
            throw ConfigRequests.invalid("request", "ack", "a start request before any ack");
        }
        ConfigRequests.entry(running.namespace(), ack.getKey());
        ResolutionIds.validate("ack.resolution", ack.getResolution());
        if (!running.mayAcknowledge(EntryName.of(running.namespace(), ack.getKey())) || ack.getVersion() <= 0) {
            throw ConfigRequests.invalid(
                    "ack",
                    ack.getKey().getGroup() + "/" + ack.getKey().getName() + " version " + ack.getVersion(),
                    "a version that was sent");
        }
        context.subscriptions()
                .acknowledged(
                        running,
                        ack.toBuilder()
                                .setFailure(ConfigRequests.sanitize(ack.getFailure()))
                                .build(),
                        context.clock().getAsLong());
    }

    @Override
    public @Nullable ByteString next() {
        return isWaiting() || subscriber == null ? null : nextMessage(subscriber);
    }

    private @Nullable ByteString nextMessage(ConfigSubscriberState running) {
        ByteString changes = ByteString.EMPTY;
        boolean inStep = false;
        boolean partial = true;
        int bytes = 0;
        while (bytes < MESSAGE_BYTES && !inStep && !isWaiting()) {
            if (!ready.isEmpty()) {
                ChangeEncoder.Encoded change = ready.remove();
                changes = changes.concat(change.field());
                bytes += change.plainBytes();
            } else if (historySent != null) {
                endTurnToLoad();
            } else if (states.hasNext()) {
                plan(running, states.next());
            } else if (resolved != null && !resolved.isEmpty()) {
                resolve(resolved);
            } else if (!snapshotEndSent) {
                snapshotEndSent = true;
                running.snapshotSent();
                inStep = true;
                partial = false;
            } else if (partialSent || !changes.isEmpty() || !nextStates(running)) {
                // Each message holds the changes of only one revision.
                partial = false;
                break;
            }
        }
        if (changes.isEmpty() && !inStep && (partial || !partialSent)) {
            return null;
        }
        partialSent = partial;
        return ConfigSubscribeResponse.newBuilder()
                .setHeader(context.headers().at(reached))
                .setInStep(inStep)
                .setPartial(partial)
                .setResolved(resolved != null)
                .setAckDelayMs(context.subscriptions().ackDelayMillis())
                .build()
                .toByteString()
                .concat(changes);
    }

    private boolean nextStates(ConfigSubscriberState running) {
        if (running.takeLagged()) {
            occasion = DeliveryPlan.Trigger.LAGGED;
            context.view().withStableState(revision -> {
                // The current state includes the changes queued meanwhile. They are recognized as already sent later.
                reached = Math.max(reached, revision);
                takeCurrentStates(running);
            });
            return true;
        }
        if (resolved != null) {
            return nextAffected(running);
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

    /** A resolving subscriber skips to the current state, at which all its entries are resolved together. */
    private boolean nextAffected(ConfigSubscriberState running) {
        if (!running.hasQueued()) {
            return false;
        }
        occasion = DeliveryPlan.Trigger.CHANGED;
        context.view().withStableState(revision -> {
            reached = Math.max(reached, revision);
            states = running.takeAffected(context.view()).iterator();
        });
        return true;
    }

    private void resolve(ResolvedChanges changes) {
        if (changes.isLiteral()) {
            changes.finish(changes.takeLiteral(), ready::add);
            return;
        }
        historySent = new CompletableFuture<>();
        await(subscriber().turnToLoad(historySent), () -> {
            CompletableFuture<ResolvedChanges.Part> part = changes.load(reached);
            await(part, () -> changes.finish(part.join(), ready::add));
        });
    }

    private void plan(ConfigSubscriberState running, EntryState state) {
        Long known = running.knownVersion(state.name());
        boolean hidden = EntryState.isSecret(state) && !admitsSecret(running, state.name());
        DeliveryPlan plan =
                hidden ? DeliveryPlan.absent(known) : DeliveryPlan.of(state, running.instance(), known, occasion);
        EntryVersion target = hidden ? null : state.versionFor(running.instance());
        running.track(state);
        if (resolved != null) {
            resolved.add(state, plan, target);
            return;
        }
        if (plan.nothing()) {
            // After a reconnection, the subscriber has this version although this stream never sends it.
            if (target != null && !target.deleted() && (!target.cached() || mayLeadToSecret(target.entry()))) {
                running.markHoldsSecret();
            }
            return;
        }
        ConfigChangeKind kind = Objects.requireNonNull(plan.kind());
        running.sent(state.name(), plan.number());
        EntryVersion version = plan.version();
        if (version == null) {
            ready.add(change(running, absent(state.name()), kind));
            return;
        }
        if (plan.from() == 0 && version.cached() && !version.entry().getMasked()) {
            ready.add(change(running, version.entry(), kind));
            return;
        }
        historySent = new CompletableFuture<>();
        await(subscriber().turnToLoad(historySent), () -> load(running, state.name(), plan, kind));
    }

    /** Tells a subscriber that an entry no longer exists for it. */
    static ConfigEntry absent(EntryName name) {
        return ConfigEntry.newBuilder().setKey(name.toKey()).setDeleted(true).build();
    }

    private boolean mayLeadToSecret(ConfigEntry entry) {
        return context.resolutions().mayLeadToSecret(entry);
    }

    /**
     * Whether a secret entry is sent. A subscription that names it fails without the permission. One that covers its group
     * leaves it out, so that a new secret does not cut the group's other readers off.
     */
    private boolean admitsSecret(ConfigSubscriberState running, EntryName name) {
        AccessTable permissions = context.authorizer().table();
        if (running.entries().contains(name)) {
            context.secrets().authorize(caller, SubscriberContext.SUBSCRIBE, name);
        } else if (!filter.allows(Secrets.permission(name))) {
            if (resolved != null) {
                running.deniedUnder(permissions);
            }
            return false;
        }
        running.markHoldsSecret();
        return true;
    }

    private void endTurnToLoad() {
        if (historySent != null) {
            historySent.complete(null);
            historySent = null;
        }
    }

    private void load(ConfigSubscriberState running, EntryName name, DeliveryPlan plan, ConfigChangeKind kind) {
        CompletableFuture<SubscriberContext.History> history = context.history(caller, name, plan, reached);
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

    private ChangeEncoder.Encoded change(ConfigSubscriberState running, ConfigEntry entry, ConfigChangeKind kind) {
        // The subscriber may resolve the placeholders itself, with a read.
        if (mayLeadToSecret(entry)) {
            running.markHoldsSecret();
        }
        return context.encoder().encode(entry, kind, running.withJson(), acceptsGzip);
    }
}
