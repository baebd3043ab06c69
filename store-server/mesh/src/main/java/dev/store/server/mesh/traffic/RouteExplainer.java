package dev.store.server.mesh.traffic;

import com.google.protobuf.ByteString;
import dev.store.api.traffic.RequestPaths;
import dev.store.api.traffic.RouteMatching;
import dev.store.api.traffic.TrafficCall;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.TrafficDestination;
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
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.CanaryVersion;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.mesh.policy.CallerRules;
import dev.store.server.mesh.policy.FlatRoute;
import dev.store.server.mesh.policy.HostTable;
import dev.store.server.mesh.policy.PolicyParser;
import dev.store.server.mesh.policy.PolicyWarnings;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.policy.TrafficPolicies;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains where a traffic policy routes a call, and why. */
final class RouteExplainer {
    private final PolicyParser parser;
    private final TrafficPolicies policies;
    private final ServiceDirectory services;
    private final Authorizer authorizer;
    private final boolean verifiesInstances;

    /** @param authorizer decides which services the caller may read */
    RouteExplainer(
            PolicyParser parser,
            TrafficPolicies policies,
            ServiceDirectory services,
            Authorizer authorizer,
            boolean verifiesInstances) {
        this.parser = parser;
        this.policies = policies;
        this.services = services;
        this.authorizer = authorizer;
        this.verifiesInstances = verifiesInstances;
    }

    /** The call that an explain request describes. */
    record ExplainedCall(TrafficExplainRequest request, boolean keepsDoubleSlashes) implements TrafficCall {
        ExplainedCall(TrafficExplainRequest request) {
            this(request, false);
        }

        /** The path without the query, as routes see it. */
        String normalPath() {
            return RequestPaths.normalize(path().split("\\?", 2)[0], keepsDoubleSlashes);
        }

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

        /** This call as a route forwards it. */
        ExplainedCall forwardedBy(FlatRoute route) {
            return new ExplainedCall(request.toBuilder()
                    .setPath(route.change().apply(normalPath()))
                    .build());
        }

        /** The {@code Host} header that a proxy would get. */
        String authority() {
            return host().isEmpty() ? Objects.requireNonNullElse(header("host"), request.getService()) : host();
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

    /** Returns a predicate for the services that a caller may read. */
    Predicate<String> readableServices(Caller caller, String method) {
        ReadFilter filter = authorizer.filter(caller, method);
        return service -> filter.allows(
                RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, caller.namespace(), NameRange.of(service)));
    }

    TrafficExplainResponse.Builder explain(Caller caller, TrafficExplainRequest request) {
        TrafficExplainResponse.Builder response = TrafficExplainResponse.newBuilder();
        Set<String> notes = new LinkedHashSet<>();
        TrafficPolicy policy = policy(caller, request, response, notes);
        Predicate<String> isReadable =
                readableServices(caller, TrafficGrpc.getExplainMethod().getFullMethodName());
        CanaryCandidate client = CanaryCandidate.ofTrafficCaller(request.getCaller(), "");
        Function<String, @Nullable TrafficPolicy> lookup = service -> {
            TrafficVersion version = policies.policyFor(client, caller.namespace(), service);
            return service.equals(policy.getService()) ? policy : version == null ? null : version.getPolicy();
        };
        Function<String, @Nullable TrafficPolicy> visible = service ->
                service.equals(policy.getService()) || isReadable.test(service) ? lookup.apply(service) : null;
        ResolvedPolicy resolved = new ResolvedPolicy(policy, visible);
        Destinations destinations = new Destinations(
                resolved,
                policy,
                request.getZone(),
                verifiesInstances,
                service -> isReadable.test(service)
                        ? Destinations.VisibleService.of(services.service(caller.namespace(), service))
                        : Destinations.VisibleService.HIDDEN);
        if (policy.hasTls()) {
            notes.add(encryption(policy));
        }
        if (policy.hasAuthorization()) {
            notes.add("authorization: applied only by instances with a sidecar or an xDS-enabled gRPC server");
        }
        response.addAllIgnoredWithDefaultRoute(ClientPolicies.ignoredWithDefaultRoute(policy, resolved))
                .addAllIgnoredWithRoutes(ClientPolicies.ignoredWithRoutes(policy, resolved));
        notes.addAll(PolicyWarnings.of(policy));
        notes.addAll(resolved.notes());
        if (request.getPath().isEmpty()) {
            destinations.notesOfAll(notes);
            return response.addAllNotes(notes);
        }
        ExplainedCall call = new ExplainedCall(request);
        FlatRoute route = route(policy, resolved, call, destinations, response, notes);
        authorize(route, call, visible, destinations, response, notes);
        String reached = hosts(caller.namespace(), policy.getService(), lookup)
                .find(call.authority(), request.getPath().split("\\?", 2)[0]);
        if (policy.getService().equals(reached)) {
            response.setProxyService(reached);
        } else if (reached == null) {
            notes.add("proxies respond with 404: no policy lists the host " + call.authority() + " for this path");
        } else {
            response.setProxyService(isReadable.test(reached) ? reached : "");
            notes.add("proxies route this host and path to "
                    + (isReadable.test(reached) ? "the service " + reached : "another service"));
        }
        return response.addAllNotes(notes);
    }

    /** Adds the decision of each destination, and that of the called service's own instances. */
    private static void authorize(
            FlatRoute route,
            ExplainedCall call,
            Function<String, @Nullable TrafficPolicy> policies,
            Destinations destinations,
            TrafficExplainResponse.Builder response,
            Set<String> notes) {
        String service = call.request().getService();
        for (int i = 0; i < response.getDestinationsCount(); i++) {
            TrafficTarget target = route.action().getTargets(i);
            destinations
                    .authorize(target, policies.apply(target.getService()), call.forwardedBy(route), notes)
                    .ifPresent(response.getDestinationsBuilder(i)::setAuthorization);
        }
        response.getDestinationsList().stream()
                .filter(destination -> destination.getService().equals(service) && destination.hasAuthorization())
                .map(TrafficDestination::getAuthorization)
                .findFirst()
                .or(() -> destinations.authorize(
                        TrafficTarget.newBuilder().setService(service).build(), policies.apply(service), call, notes))
                .ifPresent(response::setAuthorization);
        if (response.hasAuthorization()
                && response.getDestinationsList().stream()
                        .anyMatch(destination -> !destination.getService().equals(service))) {
            notes.add("the authorization of " + service
                    + " does not cover the calls that its routes send to other services");
        }
    }

    private static FlatRoute route(
            TrafficPolicy policy,
            ResolvedPolicy resolved,
            ExplainedCall call,
            Destinations destinations,
            TrafficExplainResponse.Builder response,
            Set<String> notes) {
        List<TrafficStep> steps = new RouteMatching(policy).steps(call);
        response.addAllSteps(steps);
        if (!steps.isEmpty() && steps.get(steps.size() - 1).getMatched()) {
            response.setRoute(steps.get(steps.size() - 1).getRoute());
        } else if (policy.getRoutesCount() > 0) {
            notes.add("no route matches: the call goes to all instances of " + policy.getService());
        }
        // The last step is the route that decides, because the last of the resolved routes matches every call.
        FlatRoute route = resolved.routes()
                .get(new RouteMatching(resolved.asPolicy()).steps(call).size() - 1);
        route.followed().forEach(followed -> notes.add("the call continues with " + followed));
        if (!route.action().hasRedirect()) {
            route.action().getTargetsList().forEach(target -> response.addDestinations(destinations.of(target, notes)));
        }
        TrafficRules rules = route.action().getRules();
        response.setRules(rules);
        notesOf(route, notes);
        if (rules.hasRateLimit() || rules.hasFault()) {
            notes.add("rateLimit and fault: not applied by the Java client");
        }
        return route;
    }

    /** The hosts of a proxy that routes to the whole namespace. */
    private HostTable hosts(String namespace, String asked, Function<String, @Nullable TrafficPolicy> lookup) {
        Set<String> names = new TreeSet<>(services.names(namespace));
        names.addAll(policies.policies(namespace).keySet());
        names.add(asked);
        return new HostTable(names.stream()
                .map(name -> new HostTable.Entry(
                        name,
                        namespace,
                        List.of(name),
                        services.names(namespace).contains(name),
                        Objects.requireNonNullElse(lookup.apply(name), TrafficPolicy.getDefaultInstance())))
                .toList());
    }

    private TrafficPolicy policy(
            Caller caller, TrafficExplainRequest request, TrafficExplainResponse.Builder response, Set<String> notes) {
        if (!request.getPolicy().isEmpty()) {
            // JSON is YAML too.
            return parser.readDraft(
                    request.getService(),
                    ConfigType.CONFIG_TYPE_YAML,
                    ByteString.copyFromUtf8(request.getPolicy()),
                    notes::add);
        }
        TrafficVersion version = policies.policyFor(
                CanaryCandidate.ofTrafficCaller(request.getCaller(), ""), caller.namespace(), request.getService());
        CanaryVersion<TrafficVersion> canary =
                policies.canaries(caller.namespace()).get(request.getService());
        if (canary != null) {
            notes.add("version " + canary.version().getVersion() + " is in a canary release, which "
                    + (canary.version().equals(version) ? "selects" : "does not select") + " this caller");
        }
        if (version == null) {
            notes.add(request.getService() + " has no traffic policy");
            return TrafficPolicy.newBuilder().setService(request.getService()).build();
        }
        response.setVersion(version.getVersion());
        return version.getPolicy();
    }

    private static String encryption(TrafficPolicy policy) {
        boolean all = policy.getTls().getMode() == Encryption.ENCRYPTION_MUTUAL;
        String names = policy.getTls().getNamesCount() == 0
                ? policy.getService()
                : String.join(" or ", policy.getTls().getNamesList());
        return (all
                        ? "tls mutual: callers present certificates, and instances present"
                        : "tls permissive: callers with a certificate use TLS"
                                + (CallerRules.isEnforced(policy) ? "," : " once all instances offer it,")
                                + " and instances present")
                + " a certificate for " + names + "; not applied by the Java client";
    }

    /** Adds notes on the features that only proxies apply. */
    private static void notesOf(FlatRoute flat, Set<String> notes) {
        TrafficRoute route = flat.action();
        if (route.hasRedirect()) {
            notes.add("the caller is redirected: applied only by proxies");
        }
        if (route.hasMirror()) {
            notes.add("a copy goes to "
                    + Destinations.name(
                            route.getMirror().getService(),
                            FlatRoute.subsetName(route.getMirror().getSubset()))
                    + ": applied only by proxies");
        }
        boolean rewrites = !route.hasRedirect()
                && (!flat.change().isNone() || !route.getRewrite().getHost().isEmpty());
        String changes = Stream.of(
                        rewrites ? "rewrite" : "",
                        route.getTargetsList().stream().anyMatch(TrafficTarget::hasTls) ? "tls of a target" : "",
                        route.getRules().getIdleTimeoutMs() > 0 ? "idleTimeout" : "",
                        route.getRequestHeaders().getSerializedSize() > 0 ? "requestHeaders" : "",
                        route.getResponseHeaders().getSerializedSize() > 0 ? "responseHeaders" : "")
                .filter(name -> !name.isEmpty())
                .collect(Collectors.joining(", "));
        if (!changes.isEmpty()) {
            notes.add(changes + ": applied only by proxies");
        }
    }
}
