package dev.store.server.discovery.directory;

import com.google.common.collect.Sets;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.ResolveRequest;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Read access to this member's in-memory view of services, for protocol adapters. Thread-safe. The view is at revision
 * {@code Records#reached}; a caller that needs newer data first waits with {@code Records#fresh}.
 */
public interface ServiceDirectory {
    /**
     * A request that is authorized and validated like any other for the service, and returns its revision without instances. An
     * adapter then reads those from here one at a time, because a response would have to be decoded as a whole.
     */
    static ResolveRequest.Builder probe(String namespace, String service) {
        return ResolveRequest.newBuilder()
                .setNamespace(namespace)
                .setService(service)
                .setEvery(true)
                .setLimit(1)
                .setAfter(InstanceRef.newBuilder().setNode(String.valueOf(Character.MAX_VALUE)));
    }

    /** The current state of a service; null if it is unknown. The same object is returned until the service changes. */
    @Nullable
    ResolvedService service(String namespace, String name);

    /** The names of the services in a namespace. The set may change during iteration. */
    NavigableSet<String> names(String namespace);

    /** The sorted names of the services that have instances. The set may change during iteration. */
    default Set<String> populated(String namespace) {
        return names(namespace);
    }

    /** The revision of the last change to any service or node of a namespace, or of the view's load if that is later. */
    default long revision(String namespace) {
        return 0;
    }

    /** A revision after which an aspect of a namespace has not changed. Read it before the data. */
    default long revision(String namespace, Aspect aspect) {
        return revision(namespace);
    }

    /** A revision after which no unknown service has changed. It stands in for the revision of a deleted service. */
    default long absentRevision(String namespace) {
        return 0;
    }

    /** The names of the namespaces that have services. */
    Set<String> namespaces();

    /** The records of the nodes of a namespace, as the instances of a service; null if that service is unknown. */
    default @Nullable ResolvedService nodes(String namespace) {
        return null;
    }

    /** The record of a node, whose name may be in any letter case; null if the node has none. */
    default @Nullable ResolvedInstance node(String namespace, String name) {
        return null;
    }

    /** The instances on a {@linkplain Instances#host node}, whose name may be in any letter case. */
    default List<ResolvedInstance> onHost(String namespace, String host) {
        return scan(namespace, instance -> Instances.host(instance).equalsIgnoreCase(host));
    }

    /** Some instances in the order of their services, among which is the first one of each node. */
    default List<ResolvedInstance> firstOnEachHost(String namespace) {
        return scan(namespace, _ -> true);
    }

    /** Includes each local service with an instance that is not passing or is draining, and {@link Instances#NODES} for such a node. */
    default Set<String> troubled(String namespace) {
        return Sets.union(names(namespace), Set.of(Instances.NODES));
    }

    /** The instances with an id, in all services and on all nodes. */
    default List<ResolvedInstance> withId(String namespace, String id) {
        return scan(namespace, instance -> instance.getId().equals(id));
    }

    /** The local instances of one service with an id, on all nodes. */
    default List<ResolvedInstance> withId(String namespace, String service, String id) {
        return scan(
                namespace,
                instance -> instance.getService().equals(service)
                        && instance.getId().equals(id));
    }

    /** The instances, without the records of nodes, that have a check of this name. */
    default List<ResolvedInstance> withCheck(String namespace, String check) {
        return scan(
                namespace,
                instance -> instance.getChecksList().stream()
                        .anyMatch(one -> one.getName().equals(check)));
    }

    /** The lease that a report for a check renews: its own, or the instance's if it shares that TTL; 0 if there is none. */
    default long leaseOf(String namespace, InstanceRef instance, String check) {
        return 0;
    }

    /** The names of the known services that equal this name if letter case is ignored. */
    default List<String> spellings(String namespace, String service) {
        return names(namespace).stream().filter(service::equalsIgnoreCase).toList();
    }

    /** The same services as their callers get them: with the instances of the target while a service fails over. */
    default ServiceDirectory forCallers() {
        return this;
    }

    /** Like {@link #forCallers}, for a protocol whose callers name no version. */
    default ServiceDirectory ofDefaultVersions() {
        return this;
    }

    /** The services as their callers get them, each with its {@link ResolvedService#reserve}. */
    default ServiceDirectory withReserve() {
        return this;
    }

    /**
     * The services for a reader that monitors instances. They fail over as for callers, but an evacuation takes no working local
     * instances away.
     */
    default ServiceDirectory inventory() {
        return this;
    }

    /** The same services without failover. */
    default ServiceDirectory local() {
        return this;
    }

    /** The services that are copied from another region. They have no node records, and are in no index. */
    default ServiceDirectory ofRegion(String region) {
        throw new UnsupportedOperationException("no regions");
    }

    /** The names of the services whose policy has failover targets. The set may change during iteration. */
    default Set<String> withFailover(String namespace) {
        return Set.of();
    }

    /** Searches without an index; the registry overrides the methods that use this. */
    private List<ResolvedInstance> scan(String namespace, Predicate<Instance> wanted) {
        return names(namespace).stream()
                .flatMap(name -> Stream.ofNullable(service(namespace, name)))
                .flatMap(service -> service.instances().stream())
                .filter(state -> wanted.test(state.getInstance()))
                .map(state -> new ResolvedInstance(state.getInstance(), state))
                .toList();
    }

    /** Registers a listener for all later changes. */
    void addListener(ChangeListener changes);

    /**
     * A listener for changes. It runs on the thread that feeds all views, so it must only hand work over to another
     * thread.
     */
    interface ChangeListener {
        /**
         * These services have changed or were deleted. If the set contains {@link Instances#NODES}, a node has changed. A copy
         * from another region is named SERVICE/REGION.
         */
        void changed(String namespace, Set<String> services);

        /** The view was reloaded, so anything may have changed. */
        void replaced();
    }
}
