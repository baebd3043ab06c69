package dev.store.server.discovery.view;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import dev.store.api.v1.InstanceRef;
import dev.store.server.discovery.directory.Aspect;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.request.InstanceKey;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Exposes the service view to other modules.
 *
 */
public record ServiceViewDirectory(ServiceView view, Purpose purpose) implements ServiceDirectory {
    /** What a read is for. */
    public enum Purpose {
        LOCAL,
        CALLS,
        CALLS_WITH_RESERVE,
        CALLS_WITHOUT_VERSION,
        INVENTORY
    }

    /** The local services. */
    public ServiceViewDirectory(ServiceView view) {
        this(view, Purpose.LOCAL);
    }

    @Override
    public ServiceDirectory forCallers() {
        return new ServiceViewDirectory(view, Purpose.CALLS);
    }

    @Override
    public ServiceDirectory ofDefaultVersions() {
        return new ServiceViewDirectory(view, Purpose.CALLS_WITHOUT_VERSION);
    }

    @Override
    public ServiceDirectory withReserve() {
        return new ServiceViewDirectory(view, Purpose.CALLS_WITH_RESERVE);
    }

    @Override
    public ServiceDirectory inventory() {
        return new ServiceViewDirectory(view, Purpose.INVENTORY);
    }

    @Override
    public ServiceDirectory local() {
        return new ServiceViewDirectory(view);
    }

    @Override
    public ServiceDirectory ofRegion(String region) {
        return new CopyDirectory(view, region);
    }

    @Override
    public Set<String> withFailover(String namespace) {
        return view.withFailover(namespace);
    }

    @Override
    public @Nullable ResolvedService service(String namespace, String name) {
        FailoverSnapshot routed = purpose == Purpose.CALLS_WITH_RESERVE ? view.routed(namespace, name) : null;
        if (routed != null) {
            return routed.known();
        }
        ServiceSnapshot service =
                purpose == Purpose.LOCAL ? view.service(namespace, name) : view.forCallers(namespace, name);
        if (service == null || name.equals(Instances.NODES)) {
            return null;
        }
        if (purpose == Purpose.CALLS_WITHOUT_VERSION) {
            return service.known().ofDefaultVersion();
        }
        ServiceSnapshot local = purpose == Purpose.INVENTORY
                        && FailoverMoves.evacuates(service.summary().getFailover())
                ? view.service(namespace, name)
                : null;
        // The revision of the callers' snapshot never falls when the read switches between the two.
        return local != null && local.hasServing() && !local.isProtected()
                ? local.known().at(service.lastChange(), List.of())
                : service.known();
    }

    @Override
    public @Nullable ResolvedService nodes(String namespace) {
        ServiceSnapshot nodes = view.service(namespace, Instances.NODES);
        return nodes == null ? null : nodes.known();
    }

    @Override
    public @Nullable ResolvedInstance node(String namespace, String name) {
        LiveInstance node = view.find(namespace, InstanceKey.of(Instances.nodeRef(name)));
        return node == null ? null : node.known();
    }

    @Override
    public List<ResolvedInstance> onHost(String namespace, String host) {
        return find(namespace, InstanceIndex.By.HOST, host);
    }

    @Override
    public List<ResolvedInstance> firstOnEachHost(String namespace) {
        return Lists.transform(view.firstOnEachHost(namespace), LiveInstance::known);
    }

    @Override
    public Set<String> troubled(String namespace) {
        return view.troubled(namespace);
    }

    @Override
    public List<ResolvedInstance> withId(String namespace, String id) {
        return find(namespace, InstanceIndex.By.ID, id);
    }

    @Override
    public List<ResolvedInstance> withId(String namespace, String service, String id) {
        return Lists.transform(view.withId(namespace, service, id), LiveInstance::known);
    }

    @Override
    public List<ResolvedInstance> withCheck(String namespace, String check) {
        return find(namespace, InstanceIndex.By.CHECK, check);
    }

    @Override
    public long leaseOf(String namespace, InstanceRef instance, String check) {
        LiveInstance live = view.find(namespace, InstanceKey.of(instance));
        if (live == null) {
            return 0;
        }
        boolean sharesTtl = live.checkDefinitions().stream()
                .filter(defined -> defined.getName().equals(check))
                .allMatch(defined ->
                        defined.hasReported() && defined.getReported().getTtlMs() == 0);
        return sharesTtl ? live.leaseId() : live.checkLease(check);
    }

    private List<ResolvedInstance> find(String namespace, InstanceIndex.By by, String name) {
        return Lists.transform(view.find(namespace, by, name), LiveInstance::known);
    }

    @Override
    public List<String> spellings(String namespace, String service) {
        return view.spellings(namespace, service);
    }

    @Override
    public NavigableSet<String> names(String namespace) {
        return view.services(namespace).navigableKeySet();
    }

    @Override
    public Set<String> populated(String namespace) {
        return purpose != Purpose.LOCAL
                ? Sets.union(view.populated(namespace), view.failingOver(namespace))
                : view.populated(namespace);
    }

    @Override
    public long revision(String namespace) {
        return view.revision(namespace);
    }

    @Override
    public long revision(String namespace, Aspect aspect) {
        return aspect.equals(Aspect.ALL)
                ? view.revision(namespace)
                : view.aspects().revision(namespace, aspect);
    }

    @Override
    public long absentRevision(String namespace) {
        return view.absentRevision(namespace);
    }

    @Override
    public Set<String> namespaces() {
        return view.namespaces();
    }

    @Override
    public void addListener(ChangeListener changes) {
        view.follow(changes);
    }
}
