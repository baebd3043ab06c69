package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The policy or gateway that a route belongs to, as the owner of a target names it to give consent.
 *
 * @param namespace empty if it is the target's namespace
 */
public record RouteSource(String namespace, boolean isGateway, String name) {
    private static final String GATEWAY_GROUP = "store.gateway";

    /** The policy of a service in the target's namespace. */
    static RouteSource policy(String service) {
        return new RouteSource("", false, service);
    }

    /** A source in one namespace, as seen from a target in the same or another one. */
    public static RouteSource of(String namespace, boolean isGateway, String name, String targetNamespace) {
        return new RouteSource(namespace.equals(targetNamespace) ? "" : namespace, isGateway, name);
    }

    /** The usual item for this source: {@code SERVICE} or {@code [NAMESPACE/]GROUP/NAME}. No part can contain a slash. */
    String item() {
        if (!namespace.isEmpty()) {
            return namespace + "/" + entry();
        }
        return isGateway ? entry() : name;
    }

    boolean isIn(List<String> items) {
        return items.contains(item()) || (namespace.isEmpty() && (items.contains("*") || items.contains(entry())));
    }

    /** Whether the policy of a target has a {@code consent} that does not list this source. */
    boolean isRefusedBy(@Nullable TrafficPolicy target) {
        return target != null
                && target.hasConsent()
                && !equals(policy(target.getService()))
                && !isIn(target.getConsent().getFromList());
    }

    private String entry() {
        return (isGateway ? GATEWAY_GROUP : PolicyParser.GROUP) + "/" + name;
    }
}
