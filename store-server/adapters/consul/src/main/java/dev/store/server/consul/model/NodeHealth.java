package dev.store.server.consul.model;

import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ServiceDirectory;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * Evaluates the health checks that a Consul session depends on, to decide whether the session is valid. It uses this
 * member's in-memory copy of the service registry. It reads each node once. Node names and check ids are
 * case-insensitive.
 */
public final class NodeHealth {
    private final ServiceDirectory services;
    private final String namespace;
    private final Predicate<String> visibleServices;

    /** By node and check id: whether the check is critical. */
    private final Map<String, Map<String, Boolean>> nodes = new HashMap<>();

    public NodeHealth(ServiceDirectory services, String namespace, Predicate<String> visibleServices) {
        this.services = services;
        this.namespace = namespace;
        this.visibleServices = visibleServices;
    }

    /** Consul's error text if a check of the session is missing or critical; otherwise empty. */
    public Optional<String> problem(SessionRecord session) {
        if (session.checks().dependsOnNode() && !isRegistered(session.node())) {
            return Optional.of("Missing node registration");
        }
        Map<String, Boolean> checks = nodes.computeIfAbsent(lower(session.node()), this::read);
        for (String id : session.checks().ids()) {
            // Only a catalog registration can fail serfHealth.
            Boolean critical = checks.get(lower(id));
            String shown = ConsulJson.quoteForError(id).replace('"', '\'');
            if (critical == null && !id.equalsIgnoreCase(Nodes.CHECK)) {
                return Optional.of("Missing check " + shown + " registration");
            }
            if (Boolean.TRUE.equals(critical)) {
                return Optional.of("Check " + shown + " is in critical state");
            }
        }
        return Optional.empty();
    }

    public boolean isRegistered(String node) {
        return services.node(namespace, node) != null;
    }

    private Map<String, Boolean> read(String node) {
        Map<String, Boolean> checks = new HashMap<>();
        CatalogNode found = CatalogNode.find(services, namespace, node, visibleServices);
        if (found != null) {
            found.checks().forEach(check -> add(checks, check));
        }
        for (ResolvedInstance resolved : services.onHost(namespace, node)) {
            if (visibleServices.test(resolved.state().getInstance().getService())) {
                ConsulCheckJson.of(resolved.state()).forEach(check -> add(checks, check));
            }
        }
        return checks;
    }

    private static void add(Map<String, Boolean> checks, JsonNode check) {
        checks.merge(
                lower(check.path("CheckID").asString()),
                check.path("Status").asString().equals("critical"),
                Boolean::logicalOr);
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
