package dev.store.server.compat.xds.stream;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.XdsClient;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.compat.xds.resource.NodeInfo;
import dev.store.server.compat.xds.resource.ResourceKind;
import dev.store.server.compat.xds.resource.ResourceName;
import dev.store.server.compat.xds.resource.ResourceName.ServiceKey;
import dev.store.server.compat.xds.resource.VersionedResource;
import dev.store.server.compat.xds.sidecar.OutboundResources;
import dev.store.server.compat.xds.sidecar.Rejection;
import dev.store.server.compat.xds.sidecar.SidecarScope;
import dev.store.server.compat.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.store.server.compat.xds.v3.Node;
import dev.store.server.core.auth.ReadFilter;
import dev.store.server.core.canary.CanaryCandidate;
import dev.store.server.core.stream.RequestStream;
import dev.store.server.core.stream.SlowConsumerDetector;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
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
    private final XdsClientRegistry.Subscriber namespace = this::namespaceChanged;
    private volatile boolean namespaceChanged;
    private volatile boolean allChanged;

    // Only touched by the pump.
    private final Map<ResourceKind, AckState> ackStates = new EnumMap<>(ResourceKind.class);
    private final UpdateOrder order = new UpdateOrder(ackStates);
    private final Set<String> obsolete = new HashSet<>();
    private @Nullable NodeInfo nodeInfo;
    private @Nullable OutboundResources outbound;
    private Set<String> subscribedNamespaces = Set.of();
    private volatile List<Rejection> rejections = List.of();
    private CanaryCandidate client = CanaryCandidate.UNKNOWN;

    private volatile XdsClient description = XdsClient.getDefaultInstance();
    private CompletableFuture<Long> fresh = new CompletableFuture<>();
    private long nonces;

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

    private void namespaceChanged() {
        namespaceChanged = true;
        wake();
    }

    /** Marks all resources as possibly changed. */
    final void allChanged() {
        allChanged = true;
        wake();
    }

    /** The description of the client. It is the same object until the client identifies itself. */
    public final XdsClient description() {
        return description;
    }

    /** The client's rejections, as of the last run of the pump. */
    public final List<Rejection> rejections() {
        return rejections;
    }

    /** Describes the client, with its ACK state for each resource type. */
    public final XdsClient describe() {
        synchronized (ackStates) {
            XdsClient.Builder client = description.toBuilder();
            ackStates.values().forEach(ackState -> client.addKinds(ackState.describe(rejections)));
            return client.build();
        }
    }

    /** Visits all resources that the client has, ordered by type and name. */
    public final void forEachSent(Sent to) {
        synchronized (ackStates) {
            ackStates.forEach((kind, ackState) ->
                    ackState.subscription().forEachSent((name, versioned) -> to.accept(kind, name, versioned)));
        }
    }

    /** Receives a resource that a client has. */
    public interface Sent {
        void accept(ResourceKind kind, ResourceName name, VersionedResource versioned);
    }

    @Override
    protected final void work() {
        // Other threads read the client's state for the listing and dump commands.
        synchronized (ackStates) {
            runOnce();
            rejections = ackStates.values().stream().flatMap(this::rejections).toList();
        }
        finishIfDone();
    }

    private Stream<Rejection> rejections(AckState ackState) {
        Stream<Rejection> policies =
                outbound != null && ackState.kind() == ResourceKind.ROUTES ? outbound.rejections() : Stream.empty();
        return Stream.concat(policies, ackState.rejections()).limit(Rejection.MAX_LISTED);
    }

    private void runOnce() {
        Q request;
        while ((request = nextRequest()) != null) {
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
        if (nodeInfo != null) {
            return;
        }
        String namespace = caller.in(NodeInfo.metadataString(node, "namespace")).namespace();
        client = NodeInfo.instance(node, caller.address());
        nodeInfo = NodeInfo.of(node, namespace, context.secrets().has(caller));
        outbound = nodeInfo.isProxy()
                ? new OutboundResources(
                        SidecarScope.of(node, nodeInfo, caller), context.resources(), client, this::isReadable)
                : null;
        description = NodeInfo.describe(node, namespace).toBuilder()
                .setMember(context.member())
                .setAddress(caller.address())
                .setPrincipal(caller.principal())
                .setDelta(this instanceof DeltaStream)
                .setConnectedAtMs(context.clockMs().getAsLong())
                .build();
        context.registry().add(this);
        fresh = context.freshness().atLeast(seen);
        var unused = fresh.whenComplete((revision, failure) -> wake());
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
        ResourceName name = subscription.names().contains(written) ? null : name(ackState.kind(), written);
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

    private @Nullable ResourceName name(ResourceKind kind, String written) {
        String namespace = nodeInfo().namespace();
        if (kind == ResourceKind.SECRET) {
            return ResourceName.ofSecret(written);
        }
        if (SidecarScope.isOutbound(kind, written, nodeInfo())) {
            return ResourceName.ofAll(written, namespace);
        }
        return kind == ResourceKind.FILTER ? null : context.resources().name(written, namespace);
    }

    /** Subscribes to the changes that affect a proxy's route table. Must be called before that table is planned. */
    private void subscribeToNamespaces(OutboundResources of) {
        if (subscribedNamespaces.isEmpty()) {
            subscribedNamespaces = of.namespaces();
            subscribedNamespaces.forEach(name -> context.registry().subscribe(new ServiceKey(name, ""), namespace));
        }
    }

    /** Subscribes to all resources of a type (wildcard), as a proxy does for listeners and clusters. */
    protected final void subscribeToAll(AckState ackState) {
        ackState.subscribeToAll();
        if (ackState.kind() == ResourceKind.LISTENER) {
            subscribe(ackState, SidecarScope.OUTBOUND);
        } else if (ackState.kind() == ResourceKind.CLUSTER) {
            findClusters();
        }
    }

    /**
     * Subscribes to the clusters that the current routes lead to. The other clusters stay until the client has the new
     * routes.
     */
    private void findClusters() {
        AckState clusters = ackStates.get(ResourceKind.CLUSTER);
        OutboundResources of = outbound;
        if (of != null && clusters != null && clusters.isWildcard()) {
            subscribeToNamespaces(of);
            Set<String> wanted = of.clusters();
            obsolete.clear();
            obsolete.addAll(clusters.subscription().names());
            obsolete.removeAll(wanted);
            wanted.forEach(name -> subscribe(clusters, name));
        }
    }

    private void collectChanges() {
        boolean all = allChanged;
        if (all || namespaceChanged) {
            // The flags are cleared before the state is read, so that a later change sets them again.
            allChanged = false;
            namespaceChanged = false;
            if (outbound != null) {
                outbound.invalidate();
            }
            findClusters();
            // Mark the filters and routes as changed now. Their own notification may come only in the next run of the
            // pump, when the old clusters would already be gone.
            Stream.of(ResourceKind.FILTER, ResourceKind.ROUTES)
                    .flatMap(kind -> Stream.ofNullable(ackStates.get(kind)))
                    .forEach(ackState -> ackState.subscription().allChanged());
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
        AckState clusters = ackStates.get(ResourceKind.CLUSTER);
        if (!obsolete.isEmpty() && clusters != null && order.hasNewestRoutes()) {
            obsolete.forEach(name -> {
                SubscribedResource gone = unsubscribe(clusters, name);
                if (gone != null) {
                    clusters.subscription().reportRemoval(gone);
                }
            });
            obsolete.clear();
            writeAll();
        }
    }

    private void writeAll() {
        for (AckState ackState : ackStates.values()) {
            write(ackState);
        }
    }

    private void write(@Nullable AckState ackState) {
        while (ackState != null && isWritable() && !order.waitsForClusters(ackState)) {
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
        XdsSubscription.Update update =
                retry != null ? retry : ackState.subscription().next(whole, item -> resource(ackState.kind(), item));
        if (update != null
                && ackState.kind() == ResourceKind.CLUSTER
                && nodeInfo().isProxy()) {
            order.resendEndpoints(update.changed());
        }
        return update;
    }

    /** Records that the client has a version of a resource from an earlier stream. */
    protected final void restoreVersion(AckState ackState, String name, String version) {
        if (ackState.kind() == ResourceKind.CLUSTER
                && ackState.isWildcard()
                && !ackState.subscription().names().contains(name)) {
            subscribe(ackState, name);
            if (ackState.subscription().names().contains(name)) {
                obsolete.add(name);
            }
        }
        if (outbound != null && ackState.kind() == ResourceKind.ROUTES && name.equals(SidecarScope.OUTBOUND)) {
            outbound.restoreVersion(version);
            namespaceChanged = true;
        }
        // A cluster that changed at the end of the other stream, or at the start of this one, waits for its endpoints.
        boolean awaited = ackState.kind() == ResourceKind.ENDPOINTS && order.hasWildcardClusters();
        if (!awaited || isDropped(name(ackState.kind(), name))) {
            ackState.subscription().restoreVersion(name, version);
        }
    }

    /** A resource as this client sees it now; null while it is not ready. */
    private @Nullable VersionedResource resource(ResourceKind kind, SubscribedResource item) {
        ResourceName name = item.name();
        if (item.sent() != null && isDropped(name)) {
            // Calls still go there until the client has the routes of the policy that dropped the subset.
            return item.sent();
        }
        if (kind == ResourceKind.SECRET) {
            return context.secrets().get(name.written(), caller);
        }
        OutboundResources of = outbound;
        if (of != null && name.service().isEmpty()) {
            subscribeToNamespaces(of);
            return of.resource(kind, name.written());
        }
        return kind == ResourceKind.ROUTES
                ? context.resources().routes(name, nodeInfo(), client, this::isReadable)
                : context.resources().get(kind, name, nodeInfo(), client, isReadable(name));
    }

    /** Whether a name refers to a subset that its policy no longer has. */
    private boolean isDropped(@Nullable ResourceName name) {
        return name != null && context.resources().lacksSubset(name, client) && isReadable(name);
    }

    private boolean isReadable(ResourceName name) {
        return filter.allows(RequiredPermission.read(
                AccessKind.ACCESS_KIND_SERVICES, name.namespace(), NameRange.of(name.service())));
    }

    /** Records a response that is about to be sent, and returns its nonce. */
    protected final String sent(AckState ackState, XdsSubscription.Update update, long revision, boolean whole) {
        String nonce = nextNonce();
        ackState.sent(nonces, revision, update, whole);
        if (outbound != null
                && ackState.kind() == ResourceKind.ROUTES
                && update.changed().stream()
                        .anyMatch(versioned -> versioned.name().equals(SidecarScope.OUTBOUND))) {
            outbound.sent(nonce);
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
        if (outbound != null && ackState.kind() == ResourceKind.ROUTES && outbound.onAckOrNack(nonce, reason, now)) {
            namespaceChanged = true;
        }
    }

    protected final String nextNonce() {
        return Long.toString(++nonces);
    }

    protected final String member() {
        return context.member();
    }

    protected final NodeInfo nodeInfo() {
        NodeInfo known = nodeInfo;
        if (known == null) {
            throw new IllegalStateException("the client has not sent its node identity yet");
        }
        return known;
    }

    @Override
    protected final void release() {
        context.registry().remove(this);
        subscribedNamespaces.forEach(name -> context.registry().unsubscribe(new ServiceKey(name, ""), namespace));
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
