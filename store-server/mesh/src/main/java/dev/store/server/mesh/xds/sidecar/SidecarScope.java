package dev.store.server.mesh.xds.sidecar;

import dev.store.raft.Caller;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.mesh.policy.HostTable;
import dev.store.server.mesh.xds.bootstrap.XdsBootstrapFile;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ServiceOutline;
import dev.store.server.mesh.xds.v3.Node;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Describes a sidecar proxy: its identity, its listen address and the services that it routes to. Such a proxy accepts
 * calls from applications and routes them to services by host name.
 *
 * @param principal the proxy's user, which decides what it may see
 * @param roles the roles from its identity provider, which can differ between two tokens of one principal
 * @param listen its listen address
 * @param services the services that it routes to; empty means all services of its namespace
 */
public record SidecarScope(
        NodeInfo nodeInfo, String principal, List<String> roles, String listen, List<String> services) {
    /** The name of the proxy's listener and route table. */
    public static final String OUTBOUND = "outbound";

    public static SidecarScope of(Node node, NodeInfo nodeInfo, Caller caller) {

        return new SidecarScope(
                nodeInfo,
                caller.principal(),
                caller.claims().roles(),
                XdsBootstrapFile.listen(NodeInfo.metadataString(node, "listen")).toString(),
                NodeInfo.metadataStrings(node, "services"));
    }

    /** The namespaces of the services, and the proxy's own. */
    Set<String> namespaces() {
        Set<String> namespaces = new TreeSet<>(Set.of(nodeInfo.namespace()));
        parse(services.stream()).forEach(name -> namespaces.add(name.namespace()));
        return namespaces;
    }

    /** The services in order of precedence: those of the proxy's own namespace by name, then the others. */
    List<ResourceName> services(ServiceOutline outline, CanaryCandidate client, Predicate<ResourceName> isReadable) {
        Stream<String> all = services.isEmpty()
                ? outline.services(nodeInfo.namespace(), client).filter(HostTable::isHostName)
                : services.stream();
        return parse(all.distinct().sorted())
                .filter(isReadable)
                .sorted(Comparator.comparing(
                                (ResourceName name) -> !name.namespace().equals(nodeInfo.namespace()))
                        .thenComparing(name -> !name.port().isEmpty()))
                .toList();
    }

    private Stream<ResourceName> parse(Stream<String> names) {
        return names.flatMap(name -> Stream.ofNullable(ResourceName.parse(name, nodeInfo.namespace())));
    }
}
