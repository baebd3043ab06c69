package dev.store.server.consul.request;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.server.consul.model.CatalogNode;
import dev.store.server.consul.model.ConsulCheckJson;
import dev.store.server.consul.model.StoredFields;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.collections.ConcatenatedList;
import dev.store.server.kernel.collections.LazyLists;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a service instance by a service id or check id alone, which is all that Consul's clients send.
 *
 * <p>The result is the newest instance with that id on the caller's host. Another host's instance is never found,
 * because many hosts use the same id, and a host may deregister an id that it has not registered. Instances that were registered through
 * {@code catalog/register} are never found. Instances of services on which the caller has no permission are ignored, so
 * the id of such an instance looks like an unknown one.
 *
 * @param services this member's view, which has reached the revision of a linearizable read
 * @param host the caller's address, which is the name of its node
 */
public record InstanceIdLookup(ServiceDirectory services, ConsulPermissions permissions, String host, long revision) {
    private static final List<String> IMPLIED_CHECKS = List.of("service:", "_service_maintenance:");

    public String namespace() {
        return permissions.namespace();
    }

    public boolean mayWrite(ResolvedInstance resolved) {
        return permissions.allows(
                AccessAction.ACCESS_ACTION_WRITE, resolved.registered().getService());
    }

    /** The instances on a node that the caller may know of. */
    public List<ResolvedInstance> on(String node) {
        return LazyLists.filter(
                services.onHost(namespace(), node),
                resolved -> permissions.mayKnowOf(resolved.registered().getService()));
    }

    /** The record of a node; null if it has none. */
    public @Nullable ResolvedInstance record(String node) {
        return services.node(namespace(), node);
    }

    /** A node as the caller can see it; null if there is none. The caller's own node always exists. */
    public @Nullable CatalogNode node(String name) {
        CatalogNode found = CatalogNode.find(services, namespace(), name, permissions::mayKnowOf);
        return found == null && name.equals(host) ? CatalogNode.ofHost(host) : found;
    }

    /** Whether the agent on a host would list an instance as its own. */
    public static boolean isOwn(InstanceState state, String host) {
        return agents(state).anyMatch(host::equals);
    }

    /** The hosts whose agents would list an instance as their own. */
    static Stream<String> agents(InstanceState state) {
        Instance instance = state.getInstance();
        return switch (StoredFields.source(instance)) {
            case StoredFields.AGENT -> Stream.of(Instances.host(instance));
            case StoredFields.CATALOG -> Stream.empty();
            default -> Stream.of(state.getFromAddress(), instance.getNode());
        };
    }

    /** The instances that a registration at the agent replaces: those that the caller's host registered under the same id. */
    public List<ResolvedInstance> predecessors(Instance instance) {
        return withSameId(
                instance, resolved -> isOwn(resolved.state(), host) && StoredFields.isFromAgent(resolved.registered()));
    }

    /** The instances that a registration in the catalog replaces. Other interfaces use one id in many services of a node. */
    public List<ResolvedInstance> catalogPredecessors(Instance instance) {
        return withSameId(
                instance,
                resolved -> Instances.host(resolved.registered()).equalsIgnoreCase(instance.getNode())
                        && StoredFields.isFromConsul(resolved.registered()));
    }

    private List<ResolvedInstance> withSameId(Instance instance, Predicate<ResolvedInstance> same) {
        InstanceRef ref = Instances.ref(instance);
        return services.withId(namespace(), instance.getId()).stream()
                .filter(resolved ->
                        Instances.ref(resolved.registered()).equals(ref) || (mayWrite(resolved) && same.test(resolved)))
                .toList();
    }

    /** The instance with an id; fails if there is none. The caller may lack the permission for the action. */
    public ResolvedInstance service(String id, AccessAction action) {
        return pick(services.withId(namespace(), id), action)
                .orElseThrow(() -> ConsulException.notFound("Unknown service ID " + ConsulJson.quoteForError(id)
                        + ". Ensure that the service ID is passed, not the service name."));
    }

    /** The instance or node record that has a check; fails if there is none. */
    public ResolvedInstance ownerOf(String check) {
        ResolvedInstance node = record(host);
        // A caller that cannot change the node may have a check of the same id on its service.
        Optional<ResolvedInstance> ofNode = Optional.ofNullable(node).filter(resolved -> has(resolved, check));
        List<ResolvedInstance> candidates = anyWith(check);
        return ofNode.filter(this::mayWrite)
                .or(() -> pick(candidates, AccessAction.ACCESS_ACTION_WRITE))
                .or(() -> ofNode)
                .orElseThrow(() -> ConsulException.notFound("Unknown check ID " + ConsulJson.quoteForError(check)
                        + ". Ensure that the check ID is passed, not the check name."));
    }

    private List<ResolvedInstance> anyWith(String check) {
        Stream<List<ResolvedInstance>> implied = IMPLIED_CHECKS.stream()
                .filter(check::startsWith)
                .map(prefix -> LazyLists.filter(
                        services.withId(namespace(), check.substring(prefix.length())),
                        resolved -> !defines(resolved, check) && has(resolved, check)));
        return new ConcatenatedList<>(
                Stream.concat(Stream.of(services.withCheck(namespace(), StoredFields.checkName(check))), implied)
                        .toList());
    }

    /** Whether Consul's API shows a check with this id, which may stand for heartbeats or maintenance. */
    static boolean has(ResolvedInstance resolved, String check) {
        return ConsulCheckJson.of(resolved.state()).stream()
                .anyMatch(shown -> ConsulCheckJson.id(shown).equals(check));
    }

    public static boolean defines(ResolvedInstance resolved, String check) {
        String name = StoredFields.checkName(check);
        return resolved.registered().getChecksList().stream()
                .anyMatch(each -> each.getName().equals(name));
    }

    private Optional<ResolvedInstance> pick(List<ResolvedInstance> candidates, AccessAction action) {
        return among(candidates, service -> permissions.allows(action, service))
                .or(() -> among(candidates, permissions::mayKnowOf));
    }

    private Optional<ResolvedInstance> among(List<ResolvedInstance> candidates, Predicate<String> visible) {
        return candidates.stream()
                .filter(resolved -> isOwn(resolved.state(), host)
                        && visible.test(resolved.registered().getService()))
                .max(Comparator.comparingLong(resolved -> resolved.state().getModRevision()));
    }
}
