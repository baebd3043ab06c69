package dev.store.server.mesh.xds.stream;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.XdsClient;
import dev.store.raft.Caller;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.kernel.stream.RequestStream;
import dev.store.server.kernel.stream.SlowConsumerDetector;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.sidecar.ProxyResources;
import dev.store.server.mesh.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.store.server.mesh.xds.v3.Node;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of an ADS stream that the state-of-the-world and delta protocols share: the client's subscriptions, and the
 * changes that it has not been sent yet.
 *
 * @param <Q> requests
 * @param <A> responses
 */
public abstract class AdsStream<Q, A> extends RequestStream<Q, A> {
    private static final int REASON_CHARACTERS = 1_024;

    private final Caller caller;
    private final XdsContext context;
    private final SlowConsumerDetector slowConsumer;
    private final ReadFilter filter;
    private final Set<SubscribedResource> changed = ConcurrentHashMap.newKeySet();
    private final Consumer<SubscribedResource> changeListener = this::changed;
    private volatile boolean namespaceChanged;
    private volatile boolean allChanged;

    // Only touched by the pump.
    private final Map<ResourceKind, AckState> ackStates = new EnumMap<>(ResourceKind.class);
    private final UpdateOrder order = new UpdateOrder(ackStates);
    private final ClientStatus status = new ClientStatus(ackStates, this::hasUnreadChanges);
    private @Nullable ClientResources resources;
    private @Nullable ProxySubscriptions proxy;
    private CompletableFuture<Long> fresh = new CompletableFuture<>();
    private long nonces;

    /** Whether the client has reported resources from an earlier stream. */
    private boolean resumed;

    /** A request that is handled once {@link #fresh} has completed. No later request is read before that. */
    private @Nullable Q deferred;

    AdsStream(Caller caller, ServerCallStreamObserver<A> call, XdsContext context, Executor executor) {
        super(call, executor);
        this.caller = caller;
        this.context = context;
        MethodDescriptor<?, ?> method = this instanceof DeltaStream
                ? AggregatedDiscoveryServiceGrpc.getDeltaAggregatedResourcesMethod()
                : AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod();
        this.filter = context.authorizer().filter(caller, method.getFullMethodName());
        this.slowConsumer = new SlowConsumerDetector(context.nanoClock());
    }

    private void changed(SubscribedResource item) {
        if (slowConsumer.hasTimedOut()) {
            fail(SlowConsumerDetector.error("xDS stream", "reconnect"));
            return;
        }
        changed.add(item);
        wake();
    }

    /** Marks the resources that are built for a proxy as a whole as possibly changed. */
    final void namespaceChanged() {
        namespaceChanged = true;
        wake();
    }

    /** Marks all resources as possibly changed. */
    final void allChanged() {
        allChanged = true;
        wake();
    }

    /** What other threads may read about the client. */
    public final ClientStatus status() {
        return status;
    }

    private boolean hasUnreadChanges() {
        return allChanged || namespaceChanged || !changed.isEmpty() || !fresh.isDone();
    }

    @Override
    protected final void work() {
        // Other threads read the client's state for the listing and dump commands.
        synchronized (ackStates) {
            runOnce();
            status.collectRejections();
        }
        finishIfDone();
    }

    private void runOnce() {
        Q request;
        while ((request = deferred != null ? deferred : nextRequest()) != null) {
            if (!resumed && hasUnorderedVersions(request)) {
                // Only a linearizable read shows that this member will not take the client back to an older state.
                resumed = true;
                deferred = request;
                awaitRevision(Long.MAX_VALUE);
            }
            if (deferred != null && !isFresh()) {
                return;
            }
            deferred = null;
            handle(request);
            call().request(1);
        }
        if (isFresh()) {
            collectChanges();
            write();
            slowConsumer.update(call().isReady());
        }
    }

    /** Handles a request, in the pump. */
    protected abstract void handle(Q request);

    /** Whether a request reports resources from an earlier stream, but not their revision. */
    protected boolean hasUnorderedVersions(Q request) {
        return false;
    }

    /**
     * The next response for a resource type; null if there is nothing to send.
     *
     * @param reached the revision that all views have reached
     */
    protected abstract @Nullable A next(AckState ackState, long reached);

    /**
     * Identifies the client from its first request.
     *
     * @param seen the revision that the client got from another member; 0 for none
     */
    protected final void identify(Node node, long seen) {
        if (resources != null) {
            return;
        }
        resources = new ClientResources(node, caller, context, filter, seen > 0);
        ProxyResources ofProxy = resources.proxy();
        proxy = ofProxy == null ? null : new ProxySubscriptions(this, ofProxy, ackStates, context.registry());
        XdsClient description = resources
                .identity(node)
                .setMember(context.member())
                .setDelta(this instanceof DeltaStream)
                .setConnectedAtMs(context.clockMs().getAsLong())
                .build();
        status.identify(description, resources, proxy);
        context.registry().add(this);
        if (proxy != null) {
            proxy.followNamespaces();
        }
        awaitRevision(seen);
    }

    private void awaitRevision(long seen) {
        fresh = context.freshness().atLeast(seen);
        var _ = fresh.whenComplete((revision, failure) -> wake());
    }

    /** Whether this member has caught up with what the client has already seen. */
    private boolean isFresh() {
        if (!fresh.isDone()) {
            return false;
        }
        try {
            fresh.join();
            return true;
        } catch (CompletionException e) {
            throw GrpcErrors.fromGrpc(e);
        }
    }

    /** The ACK state of a resource type, which is created on the client's first request for it. */
    protected final AckState ackState(ResourceKind kind) {
        return ackStates.computeIfAbsent(kind, AckState::new);
    }

    /** Subscribes to a resource. An invalid name is ignored. */
    protected final void subscribe(AckState ackState, String written) {
        XdsSubscription subscription = ackState.subscription();
        ResourceName name =
                subscription.names().contains(written) ? null : resources().name(ackState.kind(), written);
        if (name == null) {
            return;
        }
        if (subscription.size() >= Limits.XDS_RESOURCES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "subscriptions to one resource type: more than " + Limits.XDS_RESOURCES
                            + " (expected: at most that many on one xDS stream)");
        }
        context.registry().count(1);
        SubscribedResource item = new SubscribedResource(name, subscription, changeListener);
        subscription.add(item);
        name.serviceKeys().forEach(serviceKey -> context.registry().subscribe(serviceKey, item));
    }

    /** Unsubscribes from a resource. Returns null if the client was not subscribed. */
    protected final @Nullable SubscribedResource unsubscribe(AckState ackState, String written) {
        SubscribedResource item = ackState.subscription().drop(written);
        if (item != null) {
            context.registry().count(-1);
            unsubscribe(item);
        }
        return item;
    }

    private void unsubscribe(SubscribedResource item) {
        item.name().serviceKeys().forEach(serviceKey -> context.registry().unsubscribe(serviceKey, item));
    }

    /** Subscribes to all resources of a type (wildcard), as a proxy does for listeners and clusters. */
    protected final void subscribeToAll(AckState ackState) {
        if (!ackState.isWildcard()) {
            ackState.subscription()
                    .namedBesideWildcard()
                    .addAll(ackState.subscription().names());
        }
        ackState.subscribeToAll();
        if (proxy != null) {
            proxy.subscribeToWanted();
        }
    }

    /** Ends a wildcard subscription, and keeps the resources that the client has named. */
    protected final void unsubscribeFromAll(AckState ackState) {
        if (ackState.isWildcard()) {
            ackState.unsubscribeFromAll();
            Set<String> named = ackState.subscription().namedBesideWildcard();
            List.copyOf(ackState.subscription().names()).stream()
                    .filter(name -> !named.contains(name))
                    .forEach(name -> unsubscribe(ackState, name));
            named.clear();
        }
    }

    /** Subscribes to a resource that the client names. It stays even if a wildcard does not include it. */
    protected final void subscribeByName(AckState ackState, String name) {
        subscribe(ackState, name);
        if (ackState.isWildcard() && ackState.subscription().names().contains(name)) {
            ackState.subscription().namedBesideWildcard().add(name);
        }
    }

    /** With a wildcard, the client is told whether it keeps the resource (xDS protocol, "Unsubscribing from Resources"). */
    protected final void unsubscribeByName(AckState ackState, String name) {
        XdsSubscription subscription = ackState.subscription();
        if (!ackState.isWildcard()) {
            unsubscribe(ackState, name);
        } else if (subscription.namedBesideWildcard().remove(name)) {
            unsubscribe(ackState, name);
            subscribeToAll(ackState);
            subscription.retryRemoval(List.of(name));
        }
    }

    private void collectChanges() {
        boolean all = allChanged;
        if (all || namespaceChanged) {
            // The flags are cleared before the state is read, so that a later change sets them again.
            allChanged = false;
            namespaceChanged = false;
            if (proxy != null) {
                proxy.replan();
            }
        }
        if (all) {
            ackStates.values().forEach(ackState -> ackState.subscription().allChanged());
        }
        for (Iterator<SubscribedResource> items = changed.iterator(); items.hasNext(); ) {
            SubscribedResource item = items.next();
            items.remove();
            item.subscription().changed(item);
        }
    }

    private void write() {
        writeAll();
        if (proxy != null && proxy.removeObsolete(order, context.nanoClock().getAsLong())) {
            writeAll();
        }
    }

    private void writeAll() {
        ackStates.values().forEach(this::write);
    }

    private void write(AckState ackState) {
        while ((proxy == null
                        || !proxy.holds(ackState.kind(), context.nanoClock().getAsLong()))
                && isWritable()
                && !order.waitsForClusters(ackState)) {
            // The revision is read before the resources, so that they are at least that new.
            A response = next(ackState, context.freshness().reached());
            if (response == null) {
                break;
            }
            call().onNext(response);
        }
    }

    /**
     * The next update for a resource type; null if there is none.
     *
     * @param whole whether the client treats resources that are missing from a response as deleted
     */
    protected final XdsSubscription.@Nullable Update update(AckState ackState, boolean whole) {
        XdsSubscription.Update retry = ackState.nextRetry();
        XdsSubscription.Update update = retry != null
                ? retry
                : ackState.subscription().next(whole, item -> resources().resource(ackState.kind(), item));
        if (update != null && ackState.kind() == ResourceKind.CLUSTER && proxy != null) {
            order.resendEndpoints(update.changed());
        }
        return update;
    }

    /** Records that the client has a version of a resource from an earlier stream. */
    protected final void restoreVersion(AckState ackState, String name, String version) {
        if (proxy != null) {
            proxy.restore(ackState, name);
            if (ackState.kind() == ResourceKind.LISTENER && ackState.isWildcard()) {
                order.markResumed();
            }
            if (ackState.kind() == ResourceKind.ROUTES && proxy.resources().owns(ResourceKind.ROUTES, name)) {
                proxy.resources().restoreRoutes(name, version);
                namespaceChanged = true;
            }
        }
        // A cluster that changed at the end of the other stream, or at the start of this one, waits for its endpoints.
        boolean awaited = ackState.kind() == ResourceKind.ENDPOINTS && proxy != null && !order.requestsClustersByName();
        if (!awaited || resources().isDropped(resources().name(ackState.kind(), name))) {
            ackState.subscription().restoreVersion(name, version);
        }
    }

    /** Records a response that is about to be sent, and returns its nonce. */
    protected final String sent(AckState ackState, XdsSubscription.Update update, long revision, boolean whole) {
        String nonce = nextNonce();
        ackState.sent(nonces, revision, update, whole);
        if (proxy != null && ackState.kind() == ResourceKind.ROUTES) {
            for (VersionedResource routes : update.changed()) {
                if (proxy.resources().owns(ResourceKind.ROUTES, routes.name())) {
                    proxy.resources().sentRoutes(routes.name(), nonce);
                }
            }
        }
        return nonce;
    }

    /**
     * Handles an ACK or a NACK.
     *
     * @param error null for an ACK
     */
    protected final void onAckOrNack(AckState ackState, String nonce, @Nullable String error) {
        long now = context.clockMs().getAsLong();
        String reason = null;
        if (error == null) {
            ackState.onAck(nonce);
        } else {
            reason = error.isEmpty()
                    ? "no reason given"
                    : error.substring(0, Math.min(error.length(), REASON_CHARACTERS));
            ackState.onNack(nonce, reason, now);
            context.nacks().count(ackState.kind());
        }
        if (proxy != null
                && ackState.kind() == ResourceKind.ROUTES
                && proxy.resources().onAckOrNack(nonce, reason, now)) {
            namespaceChanged = true;
        }
    }

    protected final String nextNonce() {
        return Long.toString(++nonces);
    }

    protected final String member() {
        return context.member();
    }

    private ClientResources resources() {
        ClientResources known = resources;
        if (known == null) {
            throw new IllegalStateException("the client has not sent its node identity yet");
        }
        return known;
    }

    @Override
    protected final void release() {
        context.registry().remove(this);
        if (proxy != null) {
            proxy.release();
        }
        for (AckState ackState : ackStates.values()) {
            context.registry().count(-ackState.subscription().size());
            ackState.subscription().items().forEach(this::unsubscribe);
        }
        synchronized (ackStates) {
            ackStates.clear();
        }
        changed.clear();
    }
}
