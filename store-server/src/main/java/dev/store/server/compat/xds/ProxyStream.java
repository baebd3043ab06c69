package dev.store.server.compat.xds;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.XdsClient;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.compat.xds.ResourceName.Place;
import dev.store.server.compat.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.store.server.compat.xds.v3.Node;
import dev.store.server.core.canary.Instance;
import dev.store.server.core.grpc.ReadFilter;
import dev.store.server.core.grpc.RequestStream;
import dev.store.server.core.grpc.Unread;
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
abstract class ProxyStream<Q, A> extends RequestStream<Q, A> {
    private static final int REASON_CHARACTERS = 1_024;

    private final Caller caller;
    private final XdsParts parts;
    private final Unread unread;
    private final ReadFilter filter;
    private final Set<Followed> changed = ConcurrentHashMap.newKeySet();
    private final Consumer<Followed> note = this::changed;
    private final Proxies.Follower namespace = this::namespaceChanged;
    private volatile boolean namespaceChanged;
    private volatile boolean allChanged;

    // Only touched by the pump.
    private final Map<ResourceKind, Exchange> exchanges = new EnumMap<>(ResourceKind.class);
    private final UpdateOrder order = new UpdateOrder(exchanges);
    private final Set<String> obsolete = new HashSet<>();
    private @Nullable Viewer viewer;
    private @Nullable Outbound outbound;
    private Set<String> followedNamespaces = Set.of();
    private volatile List<Rejection> rejections = List.of();
    private Instance client = Instance.NOBODY;

    private volatile XdsClient about = XdsClient.getDefaultInstance();
    private CompletableFuture<Long> fresh = new CompletableFuture<>();
    private long nonces;

    ProxyStream(Caller caller, ServerCallStreamObserver<A> call, XdsParts parts, Executor executor) {
        super(call, executor);
        this.caller = caller;
        this.parts = parts;
        MethodDescriptor<?, ?> method = this instanceof DeltaStream
                ? AggregatedDiscoveryServiceGrpc.getDeltaAggregatedResourcesMethod()
                : AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod();
        this.filter = parts.gate().filter(caller, method.getFullMethodName());
        this.unread = new Unread(parts.nanoClock());
    }

    private void changed(Followed item) {
        if (unread.isTooLong()) {
            fail(Unread.refusal("xDS stream", "reconnect"));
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
    final XdsClient about() {
        return about;
    }

    /** The client's rejections, as of the last run of the pump. */
    final List<Rejection> rejections() {
        return rejections;
    }

    /** Describes the client, with its ACK state for each resource type. */
    final XdsClient describe() {
        synchronized (exchanges) {
            XdsClient.Builder client = about.toBuilder();
            exchanges.values().forEach(exchange -> client.addKinds(exchange.describe(rejections)));
            return client.build();
        }
    }

    /** Visits all resources that the client has, ordered by type and name. */
    final void forEachSent(Sent to) {
        synchronized (exchanges) {
            exchanges.forEach((kind, exchange) ->
                    exchange.subscription().forEachSent((name, shape) -> to.accept(kind, name, shape)));
        }
    }

    /** Receives a resource that a client has. */
    interface Sent {
        void accept(ResourceKind kind, ResourceName name, Shape shape);
    }

    @Override
    protected final void work() {
        // Other threads read the client's state for the listing and dump commands.
        synchronized (exchanges) {
            turn();
            rejections = exchanges.values().stream().flatMap(this::rejections).toList();
        }
        finishIfDone();
    }

    private Stream<Rejection> rejections(Exchange exchange) {
        Stream<Rejection> policies =
                outbound != null && exchange.kind() == ResourceKind.ROUTES ? outbound.rejections() : Stream.empty();
        return Stream.concat(policies, exchange.rejections()).limit(Rejection.SHOWN);
    }

    private void turn() {
        Q request;
        while ((request = nextRequest()) != null) {
            take(request);
            call().request(1);
        }
        if (isFresh()) {
            noteChanges();
            write();
            unread.look(call().isReady());
        }
    }

    /** Handles a request, in the pump. */
    protected abstract void take(Q request);

    /**
     * The next response for a resource type; null if there is nothing to send.
     *
     * @param reached the revision that all views have reached
     */
    protected abstract @Nullable A next(Exchange exchange, long reached);

    /**
     * Identifies the client from its first request.
     *
     * @param seen the revision that the client got from another member; 0 for none
     */
    protected final void begin(Node node, long seen) {
        if (viewer != null) {
            return;
        }
        String namespace = caller.in(Viewer.said(node, "namespace")).namespace();
        client = Viewer.instance(node, caller.address());
        viewer = Viewer.of(node, namespace, parts.secrets().has(caller));
        outbound = viewer.isProxy()
                ? new Outbound(Scope.of(node, viewer, caller), parts.resources(), client, this::isReadable)
                : null;
        about = Viewer.describe(node, namespace).toBuilder()
                .setMember(parts.member())
                .setAddress(caller.address())
                .setPrincipal(caller.principal())
                .setDelta(this instanceof DeltaStream)
                .setConnectedAtMs(parts.clockMs().getAsLong())
                .build();
        parts.proxies().add(this);
        fresh = parts.shown().atLeast(seen);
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
    protected final Exchange exchange(ResourceKind kind) {
        return exchanges.computeIfAbsent(kind, Exchange::new);
    }

    /** Subscribes to a resource. An invalid name is ignored. */
    protected final void follow(Exchange exchange, String written) {
        Subscription subscription = exchange.subscription();
        ResourceName name = subscription.names().contains(written) ? null : name(exchange.kind(), written);
        if (name == null) {
            return;
        }
        if (subscription.size() >= Limits.XDS_RESOURCES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "subscriptions to one resource type: more than " + Limits.XDS_RESOURCES
                            + " (expected: at most that many on one xDS stream)");
        }
        parts.proxies().count(1);
        Followed item = new Followed(name, subscription, note);
        subscription.add(item);
        name.places().forEach(place -> parts.proxies().follow(place, item));
    }

    /** Unsubscribes from a resource. Returns null if the client was not subscribed. */
    protected final @Nullable Followed leave(Exchange exchange, String written) {
        Followed item = exchange.subscription().drop(written);
        if (item != null) {
            parts.proxies().count(-1);
            leave(item);
        }
        return item;
    }

    private void leave(Followed item) {
        item.name().places().forEach(place -> parts.proxies().leave(place, item));
    }

    private @Nullable ResourceName name(ResourceKind kind, String written) {
        String namespace = viewer().namespace();
        if (kind == ResourceKind.SECRET) {
            return ResourceName.ofSecret(written);
        }
        if (Scope.isOutbound(kind, written, viewer())) {
            return ResourceName.ofAll(written, namespace);
        }
        return kind == ResourceKind.FILTER ? null : parts.resources().name(written, namespace);
    }

    /** Subscribes to the changes that affect a proxy's route table. Must be called before that table is planned. */
    private void followNamespaces(Outbound of) {
        if (followedNamespaces.isEmpty()) {
            followedNamespaces = of.namespaces();
            followedNamespaces.forEach(name -> parts.proxies().follow(new Place(name, ""), namespace));
        }
    }

    /** Subscribes to all resources of a type (wildcard), as a proxy does for listeners and clusters. */
    protected final void followAll(Exchange exchange) {
        exchange.followAll();
        if (exchange.kind() == ResourceKind.LISTENER) {
            follow(exchange, Scope.OUTBOUND);
        } else if (exchange.kind() == ResourceKind.CLUSTER) {
            findClusters();
        }
    }

    /**
     * Subscribes to the clusters that the current routes lead to. The other clusters stay until the client has the new
     * routes.
     */
    private void findClusters() {
        Exchange clusters = exchanges.get(ResourceKind.CLUSTER);
        Outbound of = outbound;
        if (of != null && clusters != null && clusters.isAll()) {
            followNamespaces(of);
            Set<String> wanted = of.clusters();
            obsolete.clear();
            obsolete.addAll(clusters.subscription().names());
            obsolete.removeAll(wanted);
            wanted.forEach(name -> follow(clusters, name));
        }
    }

    private void noteChanges() {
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
                    .flatMap(kind -> Stream.ofNullable(exchanges.get(kind)))
                    .forEach(exchange -> exchange.subscription().allChanged());
        }
        if (all) {
            exchanges.values().forEach(exchange -> exchange.subscription().allChanged());
        }
        for (Iterator<Followed> items = changed.iterator(); items.hasNext(); ) {
            Followed item = items.next();
            items.remove();
            item.subscription().changed(item);
        }
    }

    private void write() {
        writeAll();
        Exchange clusters = exchanges.get(ResourceKind.CLUSTER);
        if (!obsolete.isEmpty() && clusters != null && order.hasNewestRoutes()) {
            obsolete.forEach(name -> {
                Followed gone = leave(clusters, name);
                if (gone != null) {
                    clusters.subscription().tellGone(gone);
                }
            });
            obsolete.clear();
            writeAll();
        }
    }

    private void writeAll() {
        for (Exchange exchange : exchanges.values()) {
            write(exchange);
        }
    }

    private void write(@Nullable Exchange exchange) {
        while (exchange != null && isWritable() && !order.waitsForClusters(exchange)) {
            // The revision is read before the resources, so that they are at least that new.
            A answer = next(exchange, parts.shown().reached());
            if (answer == null) {
                break;
            }
            call().onNext(answer);
        }
    }

    /**
     * The next update for a resource type; null if there is none.
     *
     * @param whole whether the client treats resources that are missing from a response as deleted
     */
    protected final Subscription.@Nullable Update update(Exchange exchange, boolean whole) {
        Subscription.Update retry = exchange.nextRetry();
        Subscription.Update update =
                retry != null ? retry : exchange.subscription().next(whole, item -> resource(exchange.kind(), item));
        if (update != null && exchange.kind() == ResourceKind.CLUSTER && viewer().isProxy()) {
            order.repeatEndpoints(update.changed());
        }
        return update;
    }

    /** Records that the client has a version of a resource from an earlier stream. */
    protected final void has(Exchange exchange, String name, String version) {
        if (exchange.kind() == ResourceKind.CLUSTER
                && exchange.isAll()
                && !exchange.subscription().names().contains(name)) {
            follow(exchange, name);
            if (exchange.subscription().names().contains(name)) {
                obsolete.add(name);
            }
        }
        if (outbound != null && exchange.kind() == ResourceKind.ROUTES && name.equals(Scope.OUTBOUND)) {
            outbound.has(version);
            namespaceChanged = true;
        }
        // A cluster that changed at the end of the other stream, or at the start of this one, waits for its endpoints.
        boolean awaited = exchange.kind() == ResourceKind.ENDPOINTS && order.followsAllClusters();
        if (!awaited || isDropped(name(exchange.kind(), name))) {
            exchange.subscription().has(name, version);
        }
    }

    /** A resource as this client sees it now; null while it is not ready. */
    private @Nullable Shape resource(ResourceKind kind, Followed item) {
        ResourceName name = item.name();
        if (item.sent() != null && isDropped(name)) {
            // Calls still go there until the client has the routes of the policy that dropped the subset.
            return item.sent();
        }
        if (kind == ResourceKind.SECRET) {
            return parts.secrets().get(name.written(), caller);
        }
        Outbound of = outbound;
        if (of != null && name.service().isEmpty()) {
            followNamespaces(of);
            return of.resource(kind, name.written());
        }
        return kind == ResourceKind.ROUTES
                ? parts.resources().routes(name, viewer(), client, this::isReadable)
                : parts.resources().get(kind, name, viewer(), client, isReadable(name));
    }

    /** Whether a name refers to a subset that its policy no longer has. */
    private boolean isDropped(@Nullable ResourceName name) {
        return name != null && parts.resources().lacksSubset(name, client) && isReadable(name);
    }

    private boolean isReadable(ResourceName name) {
        return filter.allows(
                RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, name.namespace(), NameRange.of(name.service())));
    }

    /** Records a response that is about to be sent, and returns its nonce. */
    protected final String sent(Exchange exchange, Subscription.Update update, long revision, boolean whole) {
        String nonce = nextNonce();
        exchange.sent(nonces, revision, update, whole);
        if (outbound != null
                && exchange.kind() == ResourceKind.ROUTES
                && update.changed().stream().anyMatch(shape -> shape.name().equals(Scope.OUTBOUND))) {
            outbound.sent(nonce);
        }
        return nonce;
    }

    /**
     * Handles an ACK or a NACK.
     *
     * @param error null for an ACK
     */
    protected final void answered(Exchange exchange, String nonce, @Nullable String error) {
        long now = parts.clockMs().getAsLong();
        String reason = null;
        if (error == null) {
            exchange.acknowledged(nonce);
        } else {
            reason = error.isEmpty()
                    ? "no reason given"
                    : error.substring(0, Math.min(error.length(), REASON_CHARACTERS));
            exchange.refused(nonce, reason, now);
            parts.refusals().count(exchange.kind());
        }
        if (outbound != null && exchange.kind() == ResourceKind.ROUTES && outbound.answered(nonce, reason, now)) {
            namespaceChanged = true;
        }
    }

    protected final String nextNonce() {
        return Long.toString(++nonces);
    }

    protected final String member() {
        return parts.member();
    }

    protected final Viewer viewer() {
        Viewer known = viewer;
        if (known == null) {
            throw new IllegalStateException("the client has not sent its node identity yet");
        }
        return known;
    }

    @Override
    protected final void release() {
        parts.proxies().remove(this);
        followedNamespaces.forEach(name -> parts.proxies().leave(new Place(name, ""), namespace));
        for (Exchange exchange : exchanges.values()) {
            parts.proxies().count(-exchange.subscription().size());
            exchange.subscription().items().forEach(this::leave);
        }
        synchronized (exchanges) {
            exchanges.clear();
        }
        changed.clear();
    }
}
