package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Message;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficVersion;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.policy.TrafficPolicies;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.VersionedResource.Inputs;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds and caches the current xDS resources. A resource is built on demand, and is weakly referenced, so it stays
 * cached as long as a client has it. Proxies with the same view of a service share its bytes, and unused resources take
 * no memory.
 *
 * <p>Thread-safe without a lock. Two threads may build the same resource, and the older result may be stored last. That
 * costs only another build, because a lookup returns an entry only if it was built from the current {@link Inputs}.
 */
public final class XdsResourceCache {
    /**
     * The cache key: clients with equal keys share a resource.
     *
     * @param variant the values that tell the variants of one resource apart, such as the client's locality; they must be
     *     immutable, and are compared with {@code equals}
     * @param mayRead whether the client may read the service; other clients must never get the same entry
     * @param policyRevisions the revisions of its policies, which can differ between clients during a canary release
     */
    private record Key(ResourceKind kind, String name, List<?> variant, boolean mayRead, List<Long> policyRevisions) {}

    /** A weak reference to a resource, with the key to remove once the resource is collected. */
    private static final class CacheEntry extends WeakReference<VersionedResource> {
        private final Key key;

        CacheEntry(Key key, VersionedResource versioned, ReferenceQueue<VersionedResource> collected) {
            super(versioned, collected);
            this.key = key;
        }
    }

    private final ServiceDirectory services;
    private final TrafficPolicies policies;
    private final HostAddresses addresses;
    private final ServiceOutline outline;
    private final InstanceTls instanceTls;
    private final ResourceNameInterner names = new ResourceNameInterner();

    /** The resource that was last built for each key. It may be outdated, or already collected. */
    private final Map<Key, CacheEntry> cache = new ConcurrentHashMap<>();

    /** The entries whose resource no client holds any more. Each lookup removes them from the cache. */
    private final ReferenceQueue<VersionedResource> collected = new ReferenceQueue<>();

    public XdsResourceCache(
            ServiceDirectory services,
            TrafficPolicies policies,
            HostAddresses addresses,
            ServiceOutline outline,
            InstanceTls instanceTls) {
        this.instanceTls = instanceTls;
        this.outline = outline;
        this.services = services;
        this.policies = policies;
        this.addresses = addresses;
    }

    /** Parses a resource name; null if it is invalid. */
    public @Nullable ResourceName name(String requested, String ownNamespace) {
        return names.parse(requested, ownNamespace);
    }

    /**
     * A resource as a client sees it. Every name has one: an unknown service looks like a service without instances,
     * because clients wait a long time for a missing resource.
     *
     * @param client the client's identity for canary releases
     * @param mayRead whether the client may read the service
     * @return null if the resource is not ready yet; its subscribers are notified when it is
     */
    public @Nullable VersionedResource get(
            ResourceKind kind, ResourceName name, NodeInfo nodeInfo, CanaryCandidate client, boolean mayRead) {
        // The client's locality affects only endpoints.
        NodeInfo variant = kind == ResourceKind.ENDPOINTS ? nodeInfo : nodeInfo.withoutLocality();
        if (mayRead && kind == ResourceKind.ENDPOINTS && !areAddressesResolved(name)) {
            return null;
        }
        if (!mayRead && kind == ResourceKind.LISTENER && name.isServer()) {
            TrafficPolicy substitute =
                    RbacBuilder.unreadable(orNone(policies.policyFor(client, name.namespace(), name.service()))
                            .getPolicy());
            return shared(
                    kind,
                    name.written(),
                    List.of(variant, substitute),
                    () -> InboundListenerBuilder.of(name, new ServiceState(null, substitute), variant));
        }
        // A server's own TLS must not depend on the instances that its callers fail over to.
        ServiceDirectory directory = name.isServer() ? services.local() : services;
        ResolvedService service = mayRead ? directory.service(name.namespace(), name.service()) : null;
        TrafficVersion own = orNone(mayRead ? policies.policyFor(client, name.namespace(), name.service()) : null);
        TrafficVersion definer = mayRead && !name.definer().equals(name.service()) ? definer(name, client) : own;
        Inputs inputs = !mayRead || (kind == ResourceKind.LISTENER && !name.isServer())
                ? Inputs.NONE
                : new Inputs(
                        service == null ? 0 : service.revision(),
                        own.getRevision(),
                        definer.getRevision(),
                        kind == ResourceKind.ENDPOINTS ? addresses.changes() : 0);
        return shared(
                new Key(kind, name.written(), List.of(variant), mayRead, List.of(inputs.policy(), inputs.definer())),
                inputs,
                () -> build(kind, name, variant, new ServiceState(service, own.getPolicy()), definer.getPolicy()));
    }

    /** Whether a name refers to a subset that the client's version of the policy does not have. */
    public boolean lacksSubset(ResourceName name, CanaryCandidate client) {
        return !name.subset().isEmpty()
                && TrafficShares.subset(definer(name, client).getPolicy(), name.subset())
                        .isEmpty();
    }

    private TrafficVersion definer(ResourceName name, CanaryCandidate client) {
        return orNone(policies.policyFor(client, name.namespace(), name.definer()));
    }

    private static TrafficVersion orNone(@Nullable TrafficVersion version) {
        return version == null ? TrafficVersion.getDefaultInstance() : version;
    }

    /** The route table of a client that calls one service with it. */
    public VersionedResource routes(
            ResourceName requested, NodeInfo nodeInfo, CanaryCandidate client, Predicate<ResourceName> isReadable) {
        ResourceName bare = requested.withoutPortNumber();
        ResourceName name =
                bare == null || (exists(requested, client) && isReadable.test(requested)) ? requested : bare;
        NodeInfo variant = nodeInfo.withoutLocality();
        if (!isReadable.test(name)) {
            ServiceState nothing = new ServiceState(null, TrafficPolicy.getDefaultInstance());
            Key key = new Key(ResourceKind.ROUTES, name.written(), List.of(variant, name.service()), false, List.of());
            return shared(key, Inputs.NONE, () -> new RouteBuilder(name, nothing, variant).configuration());
        }
        TrafficVersion own = orNone(policies.policyFor(client, name.namespace(), name.service()));
        List<Long> revisions = new ArrayList<>(List.of(own.getRevision()));
        ResolvedPolicy resolved = RouteBuilder.resolve(name, own.getPolicy(), other -> {
            TrafficVersion version = policies.policyFor(client, name.namespace(), other);
            boolean included = version != null && isReadable.test(name.sibling(other));
            revisions.add(included ? orNone(version).getRevision() : 0);
            return included ? orNone(version).getPolicy() : null;
        });
        return shared(
                new Key(ResourceKind.ROUTES, name.written(), List.of(variant, name.service()), true, revisions),
                new Inputs(0, own.getRevision(), Collections.max(revisions), 0),
                () -> new RouteBuilder(name, resolved, variant, service -> false).configuration());
    }

    private boolean exists(ResourceName name, CanaryCandidate client) {
        return services.service(name.namespace(), name.service()) != null
                || policies.policyFor(client, name.namespace(), name.service()) != null;
    }

    public ServiceOutline outline() {
        return outline;
    }

    /** A resource that is determined by its inputs. It is built once for all clients that have equal inputs. */
    public VersionedResource shared(ResourceKind kind, String name, Object inputs, Supplier<Message> resource) {
        return shared(new Key(kind, name, List.of(inputs), true, List.of()), Inputs.NONE, resource);
    }

    private VersionedResource shared(Key key, Inputs inputs, Supplier<Message> resource) {
        removeCollected();
        CacheEntry before = cache.get(key);
        VersionedResource versioned = before == null ? null : before.get();
        if (versioned != null && versioned.inputs().equals(inputs)) {
            return versioned;
        }
        VersionedResource result = VersionedResource.of(key.name, resource.get(), inputs);
        if (versioned != null && versioned.version().equals(result.version())) {
            // Share the bytes of the previous version, which are the same.
            result = new VersionedResource(versioned.name(), versioned.resource(), inputs, versioned.version());
        }
        cache.put(key, new CacheEntry(key, result, collected));
        return result;
    }

    /** A modified copy of a resource. It is built once for all clients that make an equal modification. */
    public VersionedResource derived(
            ResourceKind kind, VersionedResource original, Object modification, Supplier<Message> resource) {
        return shared(
                new Key(kind, original.name(), List.of(original.version(), modification), true, List.of()),
                original.inputs(),
                resource);
    }

    private boolean areAddressesResolved(ResourceName name) {
        ResolvedService service = services.service(name.namespace(), name.service());
        return service == null || addresses.isResolved(service, new ServiceKey(name.namespace(), name.service()));
    }

    private void removeCollected() {
        for (Object each = collected.poll(); each != null; each = collected.poll()) {
            CacheEntry old = (CacheEntry) each;
            cache.remove(old.key, old);
        }
    }

    private Message build(
            ResourceKind kind, ResourceName name, NodeInfo nodeInfo, ServiceState serviceState, TrafficPolicy definer) {
        return switch (kind) {
            case SECRET, FILTER, ROUTES ->
                throw new IllegalArgumentException(kind.label() + " do not belong to one service");
            case LISTENER ->
                name.isServer() ? InboundListenerBuilder.of(name, serviceState, nodeInfo) : ApiListenerBuilder.of(name);
            case CLUSTER -> ClusterBuilder.of(name, serviceState, nodeInfo, instanceTls);
            case ENDPOINTS ->
                EndpointBuilder.of(
                        name, serviceState, new ServiceState(null, definer), nodeInfo, instanceTls, addresses::find);
        };
    }

    /** The number of cached resources, for tests. */
    int size() {
        removeCollected();
        return cache.size();
    }
}
