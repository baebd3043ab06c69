package dev.store.server.mesh.gateway;

import dev.store.api.tls.Plaintext;
import dev.store.api.v1.GatewayRoute;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.TrafficTarget;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.policy.PolicyProtection;
import dev.store.server.mesh.policy.RequestSet;
import java.net.URI;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the protection that one version of a gateway has and another lacks. */
final class GatewayProtection {
    /** One match of a route. */
    private record Rule(String route, RequestSet requests, boolean needsToken) {}

    private GatewayProtection() {}

    static List<String> lost(GatewaySpec before, GatewaySpec after) {
        if (after.getListenersCount() == 0) {
            return before.getIssuersCount() == 0
                    ? List.of()
                    : List.of("the gateway is removed together with its jwt check");
        }
        Set<String> lost = new LinkedHashSet<>();
        if (before.getListenersCount() > 0 && !servesPlaintext(before) && servesPlaintext(after)) {
            lost.add("tls is no longer required, because a listener serves the hosts over plain http");
        }
        Stream.of(before, after)
                .flatMap(spec -> spec.getHostsList().stream())
                .flatMap(host -> host.getNamesList().stream())
                .map(name -> List.of(hostIndex(before, name), hostIndex(after, name)))
                .distinct()
                .filter(hosts -> !hosts.contains(-1))
                .flatMap(hosts -> opened(rules(before, hosts.get(0)), rules(after, hosts.get(1))).stream())
                .forEach(route -> lost.add("jwt is no longer required for requests that take the route " + route));
        Map<String, Boolean> neededToken = needsTokenByService(before);
        needsTokenByService(after).forEach((service, needsToken) -> {
            if (!needsToken && neededToken.getOrDefault(service, false)) {
                lost.add("jwt is no longer required to reach the service " + service);
            }
        });
        lost.addAll(publicRewrites(before, after));
        Set<String> headers = EffectiveRoute.claimHeaders(before);
        headers.removeAll(EffectiveRoute.claimHeaders(after));
        headers.forEach(header -> lost.add(header + " no longer carries a claim, so clients can set it"));
        Set<String> forgeable = plaintextKeyUrls(after);
        forgeable.removeAll(plaintextKeyUrls(before));
        forgeable.forEach(url ->
                lost.add("keys are fetched from " + url + " without TLS, so others on the network could forge tokens"));
        lost.addAll(PolicyProtection.lostTargetTls(targets(before), targets(after)));
        return List.copyOf(lost);
    }

    /** A public route that rewrites its path can reach the paths of a service that other routes protect. */
    private static List<String> publicRewrites(GatewaySpec before, GatewaySpec after) {
        List<EffectiveRoute> routes = EffectiveRoute.of(before);
        Set<String> guarded = routes.stream()
                .filter(GatewayProtection::needsToken)
                .flatMap(GatewayProtection::services)
                .collect(Collectors.toSet());
        Set<List<String>> known =
                routes.stream().flatMap(GatewayProtection::publicRewrites).collect(Collectors.toSet());
        return EffectiveRoute.of(after).stream()
                .flatMap(GatewayProtection::publicRewrites)
                .filter(rewrite -> guarded.contains(rewrite.getFirst()) && !known.contains(rewrite))
                .map(rewrite -> "requests without jwt are rewritten to " + rewrite.getLast() + " of the service "
                        + rewrite.getFirst() + ", which other routes protect")
                .toList();
    }

    /** The pairs of a service and a new path; none if the route needs a token. */
    private static Stream<List<String>> publicRewrites(EffectiveRoute route) {
        String path = route.route().getRewrite().getPath();
        return path.isEmpty() || needsToken(route)
                ? Stream.empty()
                : services(route).map(service -> List.of(service, path));
    }

    private static Set<String> plaintextKeyUrls(GatewaySpec spec) {
        return spec.getIssuersList().stream()
                .map(issuer -> issuer.getJwksUrl())
                .filter(url -> url.startsWith("http:") && !Plaintext.isLoopback(KeySets.host(URI.create(url))))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static boolean servesPlaintext(GatewaySpec spec) {
        return spec.getListenersList().stream()
                .anyMatch(listener -> listener.getProtocol().equals(Listeners.HTTP) && !listener.getRedirectToHttps());
    }

    /** The index of the host that gets the requests for a name; -1 if there is none. */
    private static int hostIndex(GatewaySpec spec, String name) {
        NavigableMap<String, Integer> matching = new TreeMap<>(HostPatterns.NARROWEST_FIRST);
        for (int i = 0; i < spec.getHostsCount(); i++) {
            for (String pattern : spec.getHosts(i).getNamesList()) {
                if (HostPatterns.covers(pattern, name)) {
                    matching.put(pattern, i);
                }
            }
        }
        return matching.isEmpty() ? -1 : matching.firstEntry().getValue();
    }

    private static List<Rule> rules(GatewaySpec spec, int host) {
        return EffectiveRoute.of(spec, host).stream()
                .flatMap(route -> RequestSet.of(EffectiveRoute.asTrafficRoute(route.route())).stream()
                        .map(requests -> new Rule(route.label(), requests, needsToken(route))))
                .toList();
    }

    /**
     * The public routes that can get requests which needed a token. A request moves from an old rule to a new one only if it matches
     * both, and if in neither version an earlier rule takes all requests of the other version's rule.
     */
    private static List<String> opened(List<Rule> before, List<Rule> after) {
        int[] lastCandidate = before.stream()
                .mapToInt(old -> old.needsToken ? lastReached(after, old) : -1)
                .toArray();
        return IntStream.range(0, after.size())
                .filter(next -> !after.get(next).needsToken
                        && IntStream.rangeClosed(0, lastReached(before, after.get(next)))
                                .anyMatch(old -> next <= lastCandidate[old]
                                        && before.get(old).requests.overlaps(after.get(next).requests)))
                .mapToObj(next -> after.get(next).route)
                .toList();
    }

    /** The index of the last of the rules that a request of another rule can reach. */
    private static int lastReached(List<Rule> rules, Rule other) {
        return IntStream.range(0, rules.size())
                .filter(i -> rules.get(i).requests.covers(other.requests))
                .findFirst()
                .orElse(rules.size() - 1);
    }

    private static Map<String, Boolean> needsTokenByService(GatewaySpec spec) {
        Map<String, Boolean> services = new TreeMap<>();
        for (EffectiveRoute effective : EffectiveRoute.of(spec)) {
            services(effective).forEach(service -> services.merge(service, needsToken(effective), Boolean::logicalAnd));
        }
        return services;
    }

    private static Stream<String> services(EffectiveRoute effective) {
        GatewayRoute route = effective.route();
        String prefix = route.getNamespace().isEmpty() ? "" : route.getNamespace() + "/";
        return Stream.concat(
                        route.getTargetsList().stream().map(TrafficTarget::getService),
                        Stream.of(route.getMirror().getService()))
                .filter(service -> !service.isEmpty())
                .map(service -> prefix + service);
    }

    private static boolean needsToken(EffectiveRoute route) {
        return !route.jwt().isEmpty() && !route.jwt().contains(EffectiveRoute.NO_TOKEN);
    }

    private static List<TrafficTarget> targets(GatewaySpec spec) {
        return EffectiveRoute.of(spec).stream()
                .flatMap(route -> route.route().getTargetsList().stream())
                .toList();
    }
}
