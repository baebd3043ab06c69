package dev.store.server.compat.xds;

import com.google.protobuf.Value;
import dev.store.raft.Caller;
import dev.store.server.compat.xds.v3.Node;
import dev.store.server.core.canary.Instance;
import dev.store.server.core.traffic.HostTable;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The scope of a sidecar proxy, which accepts calls from applications and routes them to services by host name.
 *
 * @param principal the proxy's user, which decides what it may see
 * @param roles the roles from its identity provider, which can differ between two tokens of one principal
 * @param listen its listen address
 * @param services the services that it routes to; empty means all services of its namespace
 */
record Scope(Viewer viewer, String principal, List<String> roles, String listen, List<String> services) {
    /** The name of the proxy's listener and route table. */
    static final String OUTBOUND = "outbound";

    static Scope of(Node node, Viewer viewer, Caller caller) {

        return new Scope(
                viewer,
                caller.principal(),
                caller.claims().roles(),
                Bootstrap.listen(Viewer.said(node, "listen")).toString(),
                node
                        .getMetadata()
                        .getFieldsOrDefault("services", Value.getDefaultInstance())
                        .getListValue()
                        .getValuesList()
                        .stream()
                        .map(Value::getStringValue)
                        .toList());
    }

    /** Whether a resource covers all services of a proxy, and not a single one. */
    static boolean isOutbound(ResourceKind kind, String name, Viewer viewer) {
        if (kind == ResourceKind.FILTER) {
            return viewer.isProxy() && RateLimitFilters.NAMES.contains(name);
        }
        boolean mayBe = kind == ResourceKind.LISTENER || kind == ResourceKind.ROUTES;
        return mayBe && viewer.isProxy() && name.equals(OUTBOUND);
    }

    /** The namespaces of the services, and the proxy's own. */
    Set<String> namespaces() {
        Set<String> namespaces = new TreeSet<>(Set.of(viewer.namespace()));
        parse(services.stream()).forEach(name -> namespaces.add(name.namespace()));
        return namespaces;
    }

    /** The services in order of precedence: those of the proxy's own namespace by name, then the others. */
    List<ResourceName> services(Outline outline, Instance client, Predicate<ResourceName> isReadable) {
        Stream<String> all = services.isEmpty()
                ? outline.services(viewer.namespace(), client).filter(HostTable::isHostName)
                : services.stream();
        return parse(all.distinct().sorted())
                .filter(isReadable)
                .sorted(Comparator.comparing(
                                (ResourceName name) -> !name.namespace().equals(viewer.namespace()))
                        .thenComparing(name -> !name.port().isEmpty()))
                .toList();
    }

    private Stream<ResourceName> parse(Stream<String> names) {
        return names.flatMap(name -> Stream.ofNullable(ResourceName.parse(name, viewer.namespace())));
    }
}
