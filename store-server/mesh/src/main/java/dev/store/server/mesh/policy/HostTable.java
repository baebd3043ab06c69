package dev.store.server.mesh.policy;

import dev.store.api.traffic.RequestPaths;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which service a proxy hands a request to, by its host and path. A service is reached by its name, and by the hosts and
 * paths that its policy {@linkplain HostClaim claims}.
 *
 * <p>Envoy looks hosts up in lower case and without the part after the last colon. Services whose names differ only in those
 * respects share a domain, and are told apart by the exact spelling of the request's authority.
 */
public final class HostTable {
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9._:@-]+");
    private static final Pattern WITH_PORT = Pattern.compile(".*:[0-9]+");

    /**
     * A service that the proxy routes to.
     *
     * @param id identifies the service in {@link Rule}s
     * @param names the hosts that stand for the service itself
     * @param registered whether the service is known to service discovery, and not only by its policy
     */
    public record Entry(String id, String namespace, List<String> names, boolean registered, TrafficPolicy policy) {}

    /**
     * Hands some requests for a domain to a service.
     *
     * @param spelling the authority that the request must have, with or without a port; empty for any
     */
    public record Rule(String id, String spelling, PathCondition path) {
        /** A regular expression for the authority. */
        public String authorityRegex() {
            return com.google.re2j.Pattern.quote(spelling) + "(?::[0-9]+)?";
        }
    }

    private record Name(Entry entry, String spelling) {}

    private final Map<String, List<Name>> names = new HashMap<>();
    private final Map<String, List<Name>> namesWithColon = new HashMap<>();
    private final Map<String, List<HostClaim>> claims = new HashMap<>();
    private final Map<String, String> namespaces = new HashMap<>();

    /** @param entries in order of precedence. A host belongs to the first namespace that claims it. */
    public HostTable(List<Entry> entries) {
        for (Entry entry : entries) {
            namespaces.put(entry.id, entry.namespace);
            entry.names.stream().filter(HostTable::isHostName).forEach(name -> addName(entry, name));
            for (HostClaim claim : HostClaim.of(entry.id, entry.policy).keySet()) {
                if (!isClaimedInAnotherNamespace(claim.host(), entry.namespace)) {
                    claims.computeIfAbsent(claim.host(), host -> new ArrayList<>())
                            .add(claim);
                }
            }
        }
    }

    /** Whether a service name can be sent as the host of a request. */
    public static boolean isHostName(String name) {
        return HOST_NAME.matcher(name).matches();
    }

    private void addName(Entry entry, String written) {
        Name name = new Name(entry, written.endsWith(".") ? written.substring(0, written.length() - 1) : written);
        String domain = name.spelling.toLowerCase(Locale.ROOT);
        if (!domain.isEmpty()) {
            names.computeIfAbsent(domain, key -> new ArrayList<>()).add(name);
        }
        int colon = domain.lastIndexOf(':');
        if (colon > 0) {
            namesWithColon
                    .computeIfAbsent(domain.substring(0, colon), key -> new ArrayList<>())
                    .add(name);
        }
    }

    private boolean isClaimedInAnotherNamespace(String host, String namespace) {
        return HostPatterns.covering(host).stream()
                .map(pattern -> claims.getOrDefault(pattern, List.of()))
                .filter(others -> !others.isEmpty() && others.get(0).includesHost(host))
                .anyMatch(
                        others -> !namespace.equals(namespaces.get(others.get(0).service())));
    }

    /** The domains of the proxy's virtual hosts. */
    public NavigableSet<String> domains() {
        NavigableSet<String> domains = new TreeSet<>(names.keySet());
        domains.addAll(namesWithColon.keySet());
        domains.addAll(claims.keySet());
        return domains;
    }

    /** The rules of a domain, of which the first matching one applies. A request that matches none gets 404. */
    public List<Rule> rules(String domain) {
        List<Name> named = names.getOrDefault(domain, List.of()).stream()
                .filter(name -> !losesToClaim(name, domain))
                .toList();
        List<Rule> rules = new ArrayList<>();
        for (Name name : namesWithColon.getOrDefault(domain, List.of())) {
            // A service named "pay:8080" must not take the requests that address "pay" with a port.
            if (!WITH_PORT.matcher(name.spelling).matches() || (named.isEmpty() && !claims.containsKey(domain))) {
                rules.add(new Rule(name.entry.id, name.spelling, PathCondition.ANY));
            }
        }
        if (named.isEmpty()) {
            claimsFor(domain).forEach(claim -> rules.add(new Rule(claim.service(), "", claim.path())));
            return rules.stream().distinct().toList();
        }
        Name usual = named.stream()
                .filter(name -> name.spelling.equals(domain))
                .findFirst()
                .orElse(named.get(0));
        named.stream()
                .filter(name -> !name.spelling.equals(usual.spelling))
                .forEach(name -> rules.add(new Rule(name.entry.id, name.spelling, PathCondition.ANY)));
        rules.add(new Rule(usual.entry.id, "", PathCondition.ANY));
        return Collections.unmodifiableList(rules);
    }

    /**
     * Whether a service's name loses a domain to another service that claims it. A claimed DNS name therefore cannot be
     * taken over by registering a service with that name, or by publishing a policy for it.
     */
    private boolean losesToClaim(Name name, String domain) {
        return (domain.contains(".") || !name.entry.registered)
                && claims.getOrDefault(domain, List.of()).stream()
                        .anyMatch(claim -> !claim.service().equals(name.entry.id));
    }

    private List<HostClaim> claimsFor(String domain) {
        List<HostClaim> found = new ArrayList<>();
        for (String pattern : HostPatterns.covering(domain)) {
            List<HostClaim> owners = List.copyOf(found);
            for (HostClaim claim : claims.getOrDefault(pattern, List.of())) {
                boolean mayShare = owners.isEmpty()
                        || (pattern.equals(HostPatterns.ANY)
                                ? owners.stream()
                                        .anyMatch(owner -> owner.service().equals(claim.service()))
                                : Objects.equals(
                                        namespaces.get(claim.service()),
                                        namespaces.get(owners.get(0).service())));
                if (mayShare) {
                    found.add(claim);
                }
            }
        }
        found.sort(HostClaim.PRECEDENCE);
        return found;
    }

    /** The id of the service that gets a request; null if the proxy responds with 404. */
    public @Nullable String find(String authority, String path) {
        String spelled = authority.replaceFirst("\\.(:[^:]*)?$", "$1");
        String normal = RequestPaths.normalize(path);
        NavigableSet<String> domains = domains();
        return HostPatterns.covering(HostPatterns.host(authority)).stream()
                .filter(domains::contains)
                .limit(1)
                .flatMap(domain -> rules(domain).stream())
                .filter(rule -> rule.spelling.isEmpty() || spelled.matches(rule.authorityRegex()))
                .filter(rule -> rule.path.test(normal))
                .map(Rule::id)
                .findFirst()
                .orElse(null);
    }

    /** Those of a service's routes that can match under a rule of a domain, restricted to the rule's paths. */
    public static List<FlatRoute> routes(List<FlatRoute> all, String domain, PathCondition path) {
        List<FlatRoute> routes = new ArrayList<>();
        for (FlatRoute route : all) {
            List<String> hosts = HostPatterns.of(route.conditions());
            FlatRoute restricted = hosts.isEmpty() || hosts.stream().anyMatch(host -> HostPatterns.covers(host, domain))
                    ? route.within(path)
                    : null;
            if (restricted != null) {
                routes.add(restricted);
                TrafficMatch others =
                        route.conditions().toBuilder().clearHosts().build();
                // gRPC clients skip redirects, and need the routes behind one.
                if (restricted.paths().equals(List.of(path))
                        && others.equals(TrafficMatch.getDefaultInstance())
                        && !route.action().hasRedirect()) {
                    break;
                }
            }
        }
        return routes;
    }
}
