package dev.store.server.compat.xds;

import com.google.protobuf.Message;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficVersion;
import dev.store.server.compat.xds.ResourceName.Place;
import dev.store.server.compat.xds.Shape.Origin;
import dev.store.server.core.canary.Instance;
import dev.store.server.core.records.KnownService;
import dev.store.server.core.records.KnownServices;
import dev.store.server.core.traffic.ResolvedPolicy;
import dev.store.server.core.traffic.TrafficPolicies;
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
 */
final class Resources {
    /**
     * The cache key: clients with equal keys share a resource.
     *
     * @param by the properties of the client that affect the resource
     * @param policies the revisions of its policies, which can differ between clients during a canary release
     */
    private record Key(ResourceKind kind, String name, Object by, boolean known, List<Long> policies) {}

    /** A weak reference to a resource, with the key to remove once the resource is collected. */
    private static final class Held extends WeakReference<Shape> {
        private final Key key;

        Held(Key key, Shape shape, ReferenceQueue<Shape> gone) {
            super(shape, gone);
            this.key = key;
        }
    }

    private final KnownServices services;
    private final TrafficPolicies policies;
    private final HostAddresses addresses;
    private final Outline outline;
    private final SharedNames names = new SharedNames();
    private final Map<Key, Held> held = new ConcurrentHashMap<>();
    private final ReferenceQueue<Shape> gone = new ReferenceQueue<>();

    Resources(KnownServices services, TrafficPolicies policies, HostAddresses addresses, Outline outline) {
        this.outline = outline;
        this.services = services;
        this.policies = policies;
        this.addresses = addresses;
    }

    /** Parses a resource name; null if it is invalid. */
    @Nullable
    ResourceName name(String written, String ownNamespace) {
        return names.parse(written, ownNamespace);
    }

    /**
     * A resource as a client sees it. Every name has one: an unknown service looks like a service without instances,
     * because clients wait a long time for a missing resource.
     *
     * @param client the client's identity for canary releases
     * @param known whether the client may read the service
     * @return null if the resource is not ready yet; its subscribers are notified when it is
     */
    @Nullable
    Shape get(ResourceKind kind, ResourceName name, Viewer viewer, Instance client, boolean known) {
        // The client's locality affects only endpoints.
        Viewer by = kind == ResourceKind.ENDPOINTS ? viewer : viewer.anywhere();
        if (known && kind == ResourceKind.ENDPOINTS && !addressed(name)) {
            return null;
        }
        KnownService service = known ? services.service(name.namespace(), name.service()) : null;
        TrafficVersion own = orNone(known ? policies.policyFor(client, name.namespace(), name.service()) : null);
        TrafficVersion definer = known && !name.definer().equals(name.service()) ? definer(name, client) : own;
        Origin origin = !known || (kind == ResourceKind.LISTENER && !name.isServer())
                ? Origin.NONE
                : new Origin(
                        service == null ? 0 : service.revision(),
                        own.getRevision(),
                        definer.getRevision(),
                        kind == ResourceKind.ENDPOINTS ? addresses.changes() : 0);
        return shared(
                new Key(kind, name.written(), by, known, List.of(origin.policy(), origin.definer())),
                origin,
                () -> make(kind, name, by, known, new Subject(service, own.getPolicy()), definer.getPolicy()));
    }

    /** Whether a name refers to a subset that the client's version of the policy does not have. */
    boolean lacksSubset(ResourceName name, Instance client) {
        return !name.subset().isEmpty()
                && TrafficShares.subset(definer(name, client).getPolicy(), name.subset())
                        .isEmpty();
    }

    private TrafficVersion definer(ResourceName name, Instance client) {
        return orNone(policies.policyFor(client, name.namespace(), name.definer()));
    }

    private static TrafficVersion orNone(@Nullable TrafficVersion version) {
        return version == null ? TrafficVersion.getDefaultInstance() : version;
    }

    /** The route table of a client that calls one service with it. */
    Shape routes(ResourceName written, Viewer viewer, Instance client, Predicate<ResourceName> isReadable) {
        ResourceName bare = written.withoutPortNumber();
        ResourceName name = bare == null || (exists(written, client) && isReadable.test(written)) ? written : bare;
        Viewer by = viewer.anywhere();
        if (!isReadable.test(name)) {
            Subject nothing = new Subject(null, TrafficPolicy.getDefaultInstance());
            Key key = new Key(ResourceKind.ROUTES, name.written(), List.of(by, name.service()), false, List.of());
            return shared(key, Origin.NONE, () -> new RouteForm(name, nothing, by).configuration());
        }
        TrafficVersion own = orNone(policies.policyFor(client, name.namespace(), name.service()));
        List<Long> revisions = new ArrayList<>(List.of(own.getRevision()));
        ResolvedPolicy resolved = RouteForm.resolve(name, own.getPolicy(), other -> {
            TrafficVersion version = policies.policyFor(client, name.namespace(), other);
            boolean followed = version != null && isReadable.test(name.sibling(other));
            revisions.add(followed ? orNone(version).getRevision() : 0);
            return followed ? orNone(version).getPolicy() : null;
        });
        return shared(
                new Key(ResourceKind.ROUTES, name.written(), List.of(by, name.service()), true, revisions),
                new Origin(0, own.getRevision(), Collections.max(revisions), 0),
                () -> new RouteForm(name, resolved, by, service -> false).configuration());
    }

    private boolean exists(ResourceName name, Instance client) {
        return services.service(name.namespace(), name.service()) != null
                || policies.policyFor(client, name.namespace(), name.service()) != null;
    }

    Outline outline() {
        return outline;
    }

    /** A resource that is determined by its inputs. It is built once for all clients that have equal inputs. */
    Shape shared(ResourceKind kind, String name, Object inputs, Supplier<Message> resource) {
        return shared(new Key(kind, name, inputs, true, List.of()), Origin.NONE, resource);
    }

    private Shape shared(Key key, Origin origin, Supplier<Message> resource) {
        forgetGone();
        Held before = held.get(key);
        Shape shape = before == null ? null : before.get();
        if (shape != null && shape.origin().equals(origin)) {
            return shape;
        }
        Shape made = Shape.of(key.name, resource.get(), origin);
        if (shape != null && shape.version().equals(made.version())) {
            // Share the bytes of the previous version, which are the same.
            made = new Shape(shape.name(), shape.resource(), origin, shape.version());
        }
        held.put(key, new Held(key, made, gone));
        return made;
    }

    private boolean addressed(ResourceName name) {
        KnownService service = services.service(name.namespace(), name.service());
        return service == null || addresses.know(service, new Place(name.namespace(), name.service()));
    }

    private void forgetGone() {
        for (Object each = gone.poll(); each != null; each = gone.poll()) {
            Held old = (Held) each;
            held.remove(old.key, old);
        }
    }

    private Message make(
            ResourceKind kind,
            ResourceName name,
            Viewer viewer,
            boolean known,
            Subject subject,
            TrafficPolicy definer) {
        return switch (kind) {
            case SECRET, FILTER, ROUTES ->
                throw new IllegalArgumentException(kind.label() + " do not belong to one service");
            case LISTENER -> name.isServer() ? InboundForm.of(name, subject, viewer, known) : ListenerForm.of(name);
            case CLUSTER -> ClusterForm.of(name, subject, viewer);
            case ENDPOINTS -> EndpointForm.of(name, subject, new Subject(null, definer), viewer, addresses::find);
        };
    }

    /** The number of cached resources, for tests. */
    int size() {
        forgetGone();
        return held.size();
    }
}
