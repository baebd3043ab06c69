package dev.store.server.xds;

import com.google.protobuf.Value;
import dev.store.raft.Caller;
import dev.store.server.gray.Instance;
import dev.store.server.xds.v3.Node;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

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
        boolean mayBe = kind == ResourceKind.LISTENER || kind == ResourceKind.ROUTES;
        return mayBe && viewer.isProxy() && name.equals(OUTBOUND);
    }

    /** Names of the services, in order. */
    Set<String> services(Outline outline, Predicate<ResourceName> isReadable) {
        Collection<String> all = services.isEmpty() ? outline.services(viewer.namespace()) : services;
        Set<String> names = new TreeSet<>();
        for (String service : all) {
            ResourceName name = ResourceName.parse(service, viewer.namespace());
            if (name != null && isReadable.test(name)) {
                names.add(service);
            }
        }
        return names;
    }

    /** Names of the clusters that calls may go to, in order. */
    Set<String> clusters(Outline outline, Instance client, Predicate<ResourceName> isReadable) {
        Set<String> clusters = new TreeSet<>();
        for (String service : services(outline, isReadable)) {
            ResourceName name = ResourceName.parse(service, viewer.namespace());
            if (name != null) {
                clusters.addAll(outline.clusters(name, client));
            }
        }
        return clusters;
    }
}
