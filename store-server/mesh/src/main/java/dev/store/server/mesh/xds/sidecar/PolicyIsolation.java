package dev.store.server.mesh.xds.sidecar;

import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficVersion;
import dev.store.server.mesh.policy.ProxyRegex;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the traffic policy that makes a proxy reject (NACK) its route table, and keeps that policy out of the table.
 * Not thread-safe: only the serial task (pump) of the proxy's stream uses it.
 *
 * <p>All services share one table, and a rejection does not say whose routes are at fault. The suspects are the
 * services whose policies differ from those in the last accepted table. If there are several, some are held back and
 * the table is sent again; after each accepted table the policies that were held back are included again. A policy is
 * blamed only when it is the sole difference between an accepted and a rejected table. It stays out until a new version
 * is published.
 *
 * <p>In place of a policy the proxy gets the first of these that it does not reject: the version that it accepted last,
 * the policy without its regular expressions, no policy, and finally no routes for the service.
 */
final class PolicyIsolation {
    /** Stands for a service that has no routes in the table. */
    static final TrafficVersion OMITTED =
            TrafficVersion.newBuilder().setRevision(Long.MIN_VALUE).build();

    /**
     * A policy that the proxy rejects.
     *
     * @param variants the revisions of the policy and of its substitutes that the proxy has rejected
     */
    private record Blame(long revision, Set<Long> variants, Rejection rejection) {}

    private final Map<ServiceKey, Blame> blamed = new HashMap<>();
    private final Map<ServiceKey, Set<Long>> heldBack = new HashMap<>();
    private @Nullable Map<ServiceKey, TrafficVersion> accepted;

    /** The policy to put into the next table. */
    TrafficVersion choose(ServiceKey serviceKey, TrafficVersion current) {
        Blame blame = blamed.get(serviceKey);
        if (blame != null && blame.revision != current.getRevision()) {
            blamed.remove(serviceKey);
            blame = null;
        }
        Set<Long> held = heldBack.getOrDefault(serviceKey, Set.of());
        if (blame == null && held.isEmpty()) {
            return current;
        }
        Set<Long> rejected = blame == null ? Set.of() : blame.variants;
        // A mere suspect is omitted rather than routed without its policy, which would send requests to the wrong
        // instances.
        return Stream.of(
                        current,
                        accepted == null ? OMITTED : accepted.getOrDefault(serviceKey, OMITTED),
                        withoutRegexes(current),
                        blame == null ? OMITTED : TrafficVersion.getDefaultInstance())
                .filter(variant -> variant.getRevision() != OMITTED.getRevision())
                .filter(variant -> !held.contains(variant.getRevision()) && !rejected.contains(variant.getRevision()))
                .findFirst()
                .orElse(OMITTED);
    }

    /** The same policy without the matches that have regular expressions, under the negated revision. */
    private static TrafficVersion withoutRegexes(TrafficVersion version) {
        if (regexes(version).findAny().isEmpty()) {
            return version;
        }
        TrafficPolicy.Builder policy = version.getPolicy().toBuilder().clearRoutes();
        for (TrafficRoute route : version.getPolicy().getRoutesList()) {
            List<TrafficMatch> kept = route.getMatchesList().stream()
                    .filter(match -> ProxyRegex.in(match).findAny().isEmpty())
                    .toList();
            if (!kept.isEmpty() || route.getMatchesCount() == 0) {
                policy.addRoutes(route.toBuilder().clearMatches().addAllMatches(kept));
            }
        }
        return version.toBuilder()
                .setPolicy(policy)
                .setRevision(-version.getRevision())
                .build();
    }

    private static Stream<String> regexes(TrafficVersion version) {
        return version.getPolicy().getRoutesList().stream()
                .flatMap(route -> route.getMatchesList().stream())
                .flatMap(ProxyRegex::in);
    }

    /** Records the policies of an accepted table, and returns whether another table must be tried. */
    boolean accepted(Map<ServiceKey, TrafficVersion> table) {
        accepted = table;
        blamed.keySet().retainAll(table.keySet());
        boolean released = !heldBack.isEmpty();
        heldBack.clear();
        return released;
    }

    /** Records the policies of a rejected table, and returns whether there is another table to try. */
    boolean rejected(Map<ServiceKey, TrafficVersion> table, String reason, long atMs) {
        Map<ServiceKey, TrafficVersion> before = accepted == null ? Map.of() : accepted;
        List<Map.Entry<ServiceKey, TrafficVersion>> suspects = table.entrySet().stream()
                .filter(used -> used.getValue().getRevision() != OMITTED.getRevision())
                .filter(used -> used.getValue().getRevision()
                        != before.getOrDefault(used.getKey(), OMITTED).getRevision())
                .toList();
        if (suspects.size() == 1 && accepted != null) {
            blame(suspects.get(0).getKey(), suspects.get(0).getValue(), reason, atMs);
            heldBack.clear();
        } else {
            likeliest(suspects, reason)
                    .forEach(used -> heldBack.computeIfAbsent(used.getKey(), serviceKey -> new HashSet<>())
                            .add(used.getValue().getRevision()));
        }
        return !suspects.isEmpty();
    }

    private void blame(ServiceKey serviceKey, TrafficVersion variant, String reason, long atMs) {
        String service = serviceKey.namespace() + "/" + serviceKey.service();
        String culprit = variant.getVersion() == 0
                ? "the routes of " + service
                : "the traffic policy of " + service + ", version " + variant.getVersion();
        blamed.computeIfAbsent(
                        serviceKey,
                        key -> new Blame(
                                Math.abs(variant.getRevision()),
                                new HashSet<>(),
                                new Rejection(ResourceKind.ROUTES, culprit, reason, atMs, serviceKey)))
                .variants
                .add(variant.getRevision());
    }

    /**
     * Chooses the suspects to hold back. It tries three groups in order: policies with a regular expression that the
     * error message quotes, policies with any regular expression, and services with any policy. The first group that
     * has some but not all suspects is chosen; otherwise half of the suspects are.
     */
    private static List<Map.Entry<ServiceKey, TrafficVersion>> likeliest(
            List<Map.Entry<ServiceKey, TrafficVersion>> suspects, String reason) {
        List<Predicate<TrafficVersion>> hints = List.of(
                version -> regexes(version).anyMatch(reason::contains),
                version -> regexes(version).findAny().isPresent(),
                TrafficVersion::hasPolicy);
        for (Predicate<TrafficVersion> hint : hints) {
            List<Map.Entry<ServiceKey, TrafficVersion>> group =
                    suspects.stream().filter(used -> hint.test(used.getValue())).toList();
            if (!group.isEmpty() && group.size() < suspects.size()) {
                return group;
            }
        }
        return suspects.subList(suspects.size() / 2, suspects.size());
    }

    /** The policies that are kept out. */
    Stream<Rejection> rejections() {
        return blamed.values().stream().map(Blame::rejection);
    }
}
