package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficHeaders;
import dev.store.api.v1.TrafficPolicy;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The request headers in which a proxy passes on a verified identity: the claims of a JWT, and the caller's certificate. */
public final class IdentityHeaders {
    private static final String CERTIFICATE = "x-forwarded-client-cert";

    private final Set<String> claims;

    /** @param claims the headers that carry claims, in lower case */
    public IdentityHeaders(Set<String> claims) {
        this.claims = claims;
    }

    /** Adds an error for each change of such a header. */
    public void refuseChanges(String route, TrafficHeaders changes, PolicyDocument document) {
        changed(changes)
                .forEach(name -> document.problem(
                        route + ".requestHeaders",
                        name + " would change a verified claim or identity (expected: another header)"));
    }

    /** A policy without its changes of such headers. It may have been stored before a gateway gave them that meaning. */
    public TrafficPolicy withoutChanges(TrafficPolicy policy) {
        TrafficPolicy.Builder result = policy.toBuilder();
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            TrafficHeaders changes = policy.getRoutes(i).getRequestHeaders();
            Set<String> ignored = changed(changes);
            if (!ignored.isEmpty()) {
                TrafficHeaders.Builder kept =
                        result.getRoutesBuilder(i).getRequestHeadersBuilder().clearRemove();
                ignored.forEach(name -> kept.removeSet(name).removeAdd(name));
                changes.getRemoveList().stream()
                        .filter(name -> !ignored.contains(name))
                        .forEach(kept::addRemove);
            }
        }
        return result.build();
    }

    private Set<String> changed(TrafficHeaders changes) {
        Set<String> names = new TreeSet<>();
        changes.getRemoveList().stream().filter(this::contains).forEach(names::add);
        for (Map<String, String> values : List.of(changes.getSetMap(), changes.getAddMap())) {
            values.forEach((name, value) -> {
                // The next proxy removes the headers that Connection lists (RFC 9110, section 7.6.1).
                if (contains(name)
                        || (name.equalsIgnoreCase("connection")
                                && Stream.of(value.split(",", -1)).anyMatch(this::contains))) {
                    names.add(name);
                }
            });
        }
        return names;
    }

    /** CGI, WSGI and PHP do not tell dashes from underscores or dots. */
    private boolean contains(String header) {
        String name = header.strip().toLowerCase(Locale.ROOT).replace('_', '-').replace('.', '-');
        return name.equals(CERTIFICATE) || claims.contains(name);
    }
}
