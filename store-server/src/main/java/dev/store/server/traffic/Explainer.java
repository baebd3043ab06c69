package dev.store.server.traffic;

import com.google.protobuf.ByteString;
import dev.store.api.traffic.RouteMatching;
import dev.store.api.traffic.RouteRules;
import dev.store.api.traffic.TrafficCall;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficStep;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficVersion;
import dev.store.raft.Caller;
import dev.store.raft.access.Demand;
import dev.store.raft.access.NameSpan;
import dev.store.server.edge.Gate;
import dev.store.server.edge.ReadFilter;
import dev.store.server.gray.Instance;
import dev.store.server.records.KnownServices;
import dev.store.server.steering.GrayPolicy;
import dev.store.server.steering.PolicyRule;
import dev.store.server.steering.TrafficPolicies;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says where a call would go, and why. */
final class Explainer {
    private final PolicyRule rule;
    private final TrafficPolicies policies;
    private final KnownServices services;
    private final Gate gate;

    /** @param gate decides which services the caller may read */
    Explainer(PolicyRule rule, TrafficPolicies policies, KnownServices services, Gate gate) {
        this.rule = rule;
        this.policies = policies;
        this.services = services;
        this.gate = gate;
    }

    /** The call of a request. */
    private record Asked(TrafficExplainRequest request) implements TrafficCall {
        @Override
        public String path() {
            return request.getPath();
        }

        @Override
        public String method() {
            return request.getMethod().isEmpty() ? "GET" : request.getMethod().toUpperCase(Locale.ROOT);
        }

        @Override
        public String host() {
            return request.getHost();
        }

        @Override
        public @Nullable String header(String name) {
            return request.getHeadersMap().entrySet().stream()
                    .filter(header -> header.getKey().equalsIgnoreCase(name))
                    .map(java.util.Map.Entry::getValue)
                    .findFirst()
                    .orElse(null);
        }
    }

    TrafficExplainResponse.Builder explain(Caller caller, TrafficExplainRequest request) {
        TrafficExplainResponse.Builder answer = TrafficExplainResponse.newBuilder();
        Set<String> notes = new LinkedHashSet<>();
        TrafficPolicy policy = policy(caller, request, answer, notes);
        ReadFilter filter = gate.filter(caller, TrafficGrpc.getExplainMethod().getFullMethodName());
        Destinations destinations = new Destinations(
                policy,
                request.getZone(),
                service -> filter.allows(
                                Demand.read(AccessKind.ACCESS_KIND_SERVICES, caller.namespace(), NameSpan.of(service)))
                        ? Destinations.Seen.of(services.service(caller.namespace(), service))
                        : Destinations.Seen.HIDDEN);
        if (policy.hasTls()) {
            notes.add(encryption(policy));
        }
        if (request.getPath().isEmpty()) {
            destinations.notesOfAll(notes);
            return answer.addAllNotes(notes);
        }
        List<TrafficStep> steps = new RouteMatching(policy).steps(new Asked(request));
        TrafficRoute route = null;
        if (!steps.isEmpty() && steps.get(steps.size() - 1).getMatched()) {
            route = policy.getRoutes(steps.size() - 1);
            answer.setRoute(steps.get(steps.size() - 1).getRoute());
        } else if (policy.getRoutesCount() > 0) {
            notes.add("no route matches: the call goes to all instances of " + policy.getService());
        }
        if (route == null || !route.hasRedirect()) {
            List<TrafficTarget> targets = route == null || route.getTargetsCount() == 0
                    ? List.of(TrafficTarget.getDefaultInstance())
                    : route.getTargetsList();
            for (TrafficTarget target : targets) {
                int weight = route == null || route.getTargetsCount() == 0
                        ? TrafficShares.WHOLE
                        : TrafficShares.weight(route, target);
                answer.addDestinations(destinations.of(target, weight, notes));
            }
        }
        TrafficRules rules = RouteRules.of(policy, route);
        notesOf(route, notes);
        if (rules.hasRateLimit() || rules.hasFault()) {
            notes.add("rateLimit and fault: not by the Java client");
        }
        return answer.addAllSteps(steps).setRules(rules).addAllNotes(notes);
    }

    private TrafficPolicy policy(
            Caller caller, TrafficExplainRequest request, TrafficExplainResponse.Builder answer, Set<String> notes) {
        if (!request.getPolicy().isEmpty()) {
            // JSON is YAML too.
            return rule.read(
                    request.getService(), ConfigType.CONFIG_TYPE_YAML, ByteString.copyFromUtf8(request.getPolicy()));
        }
        TrafficVersion version =
                policies.policyFor(Instance.calling(request.getCaller(), ""), caller.namespace(), request.getService());
        GrayPolicy gray = policies.grays(caller.namespace()).get(request.getService());
        if (gray != null) {
            notes.add("version " + gray.version().getVersion() + " is in a gray release, which "
                    + (gray.version().equals(version) ? "chooses" : "does not choose") + " this caller");
        }
        if (version == null) {
            notes.add(request.getService() + " has no traffic policy");
            return TrafficPolicy.newBuilder().setService(request.getService()).build();
        }
        answer.setVersion(version.getVersion());
        return version.getPolicy();
    }

    private static String encryption(TrafficPolicy policy) {
        boolean all = policy.getTls().getMode() == Encryption.ENCRYPTION_MUTUAL;
        String names = policy.getTls().getNamesCount() == 0
                ? policy.getService()
                : String.join(" or ", policy.getTls().getNamesList());
        return (all
                        ? "tls mutual: callers show certificates, and instances"
                        : "tls permissive: callers with a certificate use TLS once all instances offer it, which show")
                + " one for " + names + ": not by the Java client";
    }

    /** What only proxies do is said, so that nobody waits for it elsewhere. */
    private static void notesOf(@Nullable TrafficRoute route, Set<String> notes) {
        if (route == null) {
            return;
        }
        if (route.hasRedirect()) {
            notes.add("the caller is redirected: only by proxies");
        }
        if (route.hasMirror()) {
            notes.add("a copy goes to "
                    + Destinations.name(
                            route.getMirror().getService(), route.getMirror().getSubset())
                    + ": only by proxies");
        }
        String changes = java.util.stream.Stream.of(
                        route.hasRewrite() ? "rewrite" : "",
                        route.hasRequestHeaders() ? "requestHeaders" : "",
                        route.hasResponseHeaders() ? "responseHeaders" : "")
                .filter(name -> !name.isEmpty())
                .collect(Collectors.joining(", "));
        if (!changes.isEmpty()) {
            notes.add(changes + ": only by proxies");
        }
    }
}
