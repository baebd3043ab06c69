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
 * What a proxy is for that listens for applications, and leads their calls to services by the host that they name.
 *
 * @param principal who it is, as that decides what it may see
 * @param roles the roles from its identity provider, which can differ between two tokens of one principal
 * @param listen where it listens
 * @param services it leads to; none means all of its namespace
 */
record Scope(Viewer viewer, String principal, List<String> roles, String listen, List<String> services) {
    /** What its listener and its routes are called. */
    static final String OUTBOUND = "outbound";

    static Scope of(Node node, Viewer viewer, Caller caller) {

        return new Scope(
                viewer,
                caller.principal(),
                caller.proof().roles(),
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

    /** Whether a resource is about all of these services together. */
    static boolean isOutbound(ResourceKind kind, String name, Viewer viewer) {
        if (kind == ResourceKind.FILTER) {
            return viewer.isProxy() && RateLimitFilters.NAMES.contains(name);
        }
        boolean mayBe = kind == ResourceKind.LISTENER || kind == ResourceKind.ROUTES;
        return mayBe && viewer.isProxy() && name.equals(OUTBOUND);
    }

    /** The namespaces in which the services lie, and the proxy's own. */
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
