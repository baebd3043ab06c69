package dev.store.server.consul.catalog;

import com.google.common.net.HostAndPort;
import dev.store.server.consul.model.ConsulCheckJson;
import dev.store.server.consul.request.ConsulBackend;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.discovery.directory.ServiceDirectory;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * A passing check for each service whose callers get other instances than its registered ones. A watcher such as Traefik reads the
 * services again only if the list of all checks differs from the last one, and a failover changes no registered check.
 */
final class RoutingChecks {
    private RoutingChecks() {}

    static List<ObjectNode> of(ConsulRequest request) {
        if (!request.remoteRegion().isEmpty()) {
            return List.of();
        }
        ServiceDirectory called = request.backend().services().forCallers();
        String namespace = ConsulBackend.namespace(request);
        String node = request.backend().replicaInfo().members().stream()
                .map(member -> HostAndPort.fromString(member.raftEndpoint()).getHost())
                .min(Comparator.naturalOrder())
                .orElse("");
        return called.populated(namespace).stream()
                .flatMap(name -> Stream.ofNullable(called.service(namespace, name)))
                .filter(service -> service.failsOver()
                        || !service.policy().getDefaultVersion().isEmpty())
                .map(service -> ConsulCheckJson.routing(node, service))
                .toList();
    }
}
