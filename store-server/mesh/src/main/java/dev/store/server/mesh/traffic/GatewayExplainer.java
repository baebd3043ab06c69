package dev.store.server.mesh.traffic;

import dev.store.api.traffic.RouteMatching;
import dev.store.api.v1.GatewayExplainResponse;
import dev.store.api.v1.GatewayListener;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.TrafficDestination;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficStep;
import dev.store.api.v1.TrafficTarget;
import dev.store.server.mesh.gateway.AmbiguousPath;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.gateway.GatewayCertificates;
import dev.store.server.mesh.gateway.Listeners;
import dev.store.server.mesh.policy.FlatRoute;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.policy.PolicyWarnings;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.traffic.RouteExplainer.ExplainedCall;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Explains what a gateway does with one request, and why. */
final class GatewayExplainer {

    private static final Pattern ESCAPED_SLASH = Pattern.compile("(?i)%2f|%5c");

    /** Envoy drops the parameters of a dot segment, unless its dots are escaped. */
    private static final Pattern DOT_PARAMETERS = Pattern.compile("(/\\.\\.?);[^/]*");

    private static final int OK = 200;
    private static final int MOVED = 301;
    private static final int PERMANENT_REDIRECT = 308;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int TOO_LARGE = 413;

    private final GatewaySpec spec;
    private final GatewayTargets targets;
    private final GatewayExplainResponse.Builder response = GatewayExplainResponse.newBuilder();
    private final Set<String> notes = new LinkedHashSet<>();

    GatewayExplainer(GatewaySpec spec, GatewayTargets targets) {
        this.spec = spec;
        this.targets = targets;
    }

    /**
     * Explains a request, or the gateway as a whole if the request has no path.
     *
     * @param port the port of the listener; 0 for the first one that does not redirect
     */
    GatewayExplainResponse.Builder explain(TrafficExplainRequest request, int port) {
        if (request.getPath().isEmpty()) {
            describeAll();
        } else {
            GatewayListener listener = listener(port);
            response.setListener(listener);
            follow(asProxySeesIt(request, listener), listener);
        }
        return response.addAllNotes(notes);
    }

    private void describeAll() {
        Set<List<String>> counted = new HashSet<>();
        for (EffectiveRoute route : EffectiveRoute.of(spec)) {
            for (TrafficTarget target : route.route().getTargetsList()) {
                if (counted.add(List.of(route.route().getNamespace(), target.getService(), target.getPort()))) {
                    response.addTargets(targets.size(route, target));
                }
            }
            ResolvedPolicy resolved = targets.resolve(route);
            notes.addAll(resolved.notes());
            PolicyWarnings.ofRoute(
                    route.position(), route.asPolicy().getRoutes(0), spec.getKeepDoubleSlashes(), notes::add);
            targets.destinations(route, resolved, "").notesOfAll(notes);
            if (GatewayCertificates.nameFor(spec, route.host()).equals(GatewayCertificates.SELF_SIGNED)) {
                notes.add("clients do not trust a self-signed certificate; use it only for tests");
            }
            resolved.followed().forEach(this::noteClaimMatches);
        }
        spec.getListenersList().stream()
                .filter(listener -> Listeners.lacksIpv4(spec, listener))
                .forEach(listener -> notes.add("port " + listener.getPort()
                        + " accepts only IPv6; for IPv4, add a listener on 0.0.0.0 with the same port"));
    }

    private void noteClaimMatches(String service, TrafficPolicy policy) {
        Set<String> claims = EffectiveRoute.claimHeaders(spec);
        policy.getRoutesList().stream()
                .flatMap(route -> route.getMatchesList().stream())
                .flatMap(match -> match.getHeadersList().stream())
                .map(header -> header.getName().toLowerCase(Locale.ROOT))
                .filter(claims::contains)
                .forEach(header -> notes.add("the policy of " + service + " matches on " + header
                        + ", which is absent when the gateway selects the route"));
    }

    private GatewayListener listener(int port) {
        return spec.getListenersList().stream()
                .filter(listener -> port == 0 || listener.getPort() == port)
                .min(Comparator.comparing(GatewayListener::getRedirectToHttps))
                .orElseThrow(() -> ExplainRequests.invalid(
                        "port", Integer.toString(port), "the port of one of the gateway's listeners"));
    }

    private ExplainedCall asProxySeesIt(TrafficExplainRequest request, GatewayListener listener) {
        String path = path(new ExplainedCall(request));
        TrafficExplainRequest.Builder seen = request.toBuilder()
                .setPath(DOT_PARAMETERS.matcher(path).replaceAll("$1")
                        + request.getPath().substring(path.length()))
                .setService(spec.getHosts(0).getNames(0).replace(HostPatterns.ANY, "any"))
                .setFrom(request.getFrom().isEmpty() ? GatewayCertificates.identity(spec) : request.getFrom())
                .clearHeaders();
        request.getHeadersMap().forEach((name, value) -> seen.putHeaders(name.toLowerCase(Locale.ROOT), value));
        if (spec.getTrustedHops() == 0 || !seen.containsHeaders("x-forwarded-proto")) {
            seen.putHeaders("x-forwarded-proto", listener.getProtocol());
        }
        return new ExplainedCall(
                seen.setHost(new ExplainedCall(seen.build()).authority()).build(), spec.getKeepDoubleSlashes());
    }

    private void follow(ExplainedCall call, GatewayListener listener) {
        if (!spec.getAllowEscapedSlashes() && ESCAPED_SLASH.matcher(path(call)).find()) {
            respond(BAD_REQUEST, "the path has an escaped slash, and allowEscapedSlashes is not set");
            return;
        }
        if (listener.getRedirectToHttps()) {
            respond(
                    PERMANENT_REDIRECT,
                    "the listener redirects to HTTPS on port " + Listeners.redirectPort(spec, listener));
            return;
        }
        String authority = HostPatterns.host(call.authority());
        response.setHost(spec.getHostsList().stream()
                .flatMap(host -> host.getNamesList().stream())
                .filter(name -> HostPatterns.covers(name, authority))
                .min(HostPatterns.NARROWEST_FIRST)
                .orElse(""));
        if (!response.getHost().isEmpty() && call.normalPath().matches(Listeners.DISGUISED_DOT_SEGMENT)) {
            respond(BAD_REQUEST, "the path has an escaped dot segment with parameters");
            return;
        }
        for (EffectiveRoute route : EffectiveRoute.of(spec)) {
            if (route.host().getNamesList().contains(response.getHost())) {
                response.setCertificate(
                        Listeners.isHttps(listener) ? GatewayCertificates.nameFor(spec, route.host()) : "");
                if (tryRoute(route, call)) {
                    return;
                }
            }
        }
        respond(
                NOT_FOUND,
                response.getHost().isEmpty()
                        ? "no host matches " + authority + ", and none is \"*\""
                        : "no route matches");
    }

    /** Tries a route, and returns whether it matches. */
    private boolean tryRoute(EffectiveRoute route, ExplainedCall call) {
        if (AmbiguousPath.of(route).stream().anyMatch(path -> path.matches(call.normalPath()))) {
            respond(BAD_REQUEST, "only its double slashes keep the path from matching the route " + route.label());
            return true;
        }
        EffectiveRoute preflight = route.preflight();
        boolean isPreflight = preflight != null && step(preflight, call).getMatched();
        TrafficStep step = step(preflight != null && isPreflight ? preflight : route, call);
        response.addSteps(step);
        if (!step.getMatched()) {
            return false;
        }
        response.setRoute(route.label());
        if (preflight != null) {
            response.setCors(route.cors());
        }
        if (isPreflight) {
            respond(OK, "the gateway responds to the CORS preflight itself, without a token");
        } else if (isTooLarge(route, call)) {
            response.setMaxRequestSize(route.maxRequestSize());
            respond(TOO_LARGE, "content-length is above maxRequestSize");
        } else {
            apply(route, call);
        }
        return true;
    }

    private static boolean isTooLarge(EffectiveRoute route, ExplainedCall call) {
        String length = String.valueOf(call.header("content-length"));
        return route.maxRequestSize() > 0
                && length.matches("[0-9]{1,18}")
                && Long.parseLong(length) > route.maxRequestSize();
    }

    private static TrafficStep step(EffectiveRoute route, ExplainedCall call) {
        return new RouteMatching(route.asPolicy()).steps(call).get(0);
    }

    private void apply(EffectiveRoute route, ExplainedCall call) {
        response.addAllJwt(route.jwt());
        route.limits().forEach(limit -> response.addRateLimits(limit.limit()));
        if (route.route().hasResponse()) {
            int status = route.route().getResponse().getStatus();
            respond(status == 0 ? OK : status, "the route has a fixed response");
            return;
        }
        ResolvedPolicy resolved = targets.resolve(route);
        notes.addAll(resolved.notes());
        resolved.followed().forEach(this::noteClaimMatches);
        FlatRoute flat = resolved.routes()
                .get(new RouteMatching(resolved.asPolicy()).steps(call).size() - 1);
        flat.followed().forEach(followed -> notes.add("the request continues with " + followed));
        if (flat.action().hasRedirect()) {
            int status = flat.action().getRedirect().getStatus();
            respond(status == 0 ? MOVED : status, "the client is redirected");
            return;
        }
        Destinations destinations =
                targets.destinations(route, resolved, call.request().getZone());
        ExplainedCall forwarded = call.forwardedBy(flat);
        for (TrafficTarget target : flat.action().getTargetsList()) {
            TrafficDestination.Builder destination = destinations.of(target, notes).toBuilder();
            destinations
                    .authorize(target, targets.policy(route, target.getService()), forwarded, notes)
                    .ifPresent(destination::setAuthorization);
            response.addDestinations(destination);
        }
        boolean idleOfTarget =
                !route.route().hasIdleTimeoutMs() && flat.action().getRules().hasIdleTimeoutMs();
        response.setTargetNamespace(route.namespace(targets.namespace()))
                .setForwardedPath(forwarded.path())
                .setRules(flat.action().getRules())
                .setMaxRequestSize(route.maxRequestSize())
                .setIdleTimeoutMs(idleOfTarget ? flat.action().getRules().getIdleTimeoutMs() : route.idleTimeoutMs());
        if (flat.action().hasMirror()) {
            notes.add("a copy goes to " + flat.action().getMirror().getService());
        }
    }

    private static String path(ExplainedCall call) {
        return call.path().split("\\?", 2)[0];
    }

    private void respond(int status, String reason) {
        response.setStatus(status);
        notes.add(reason);
    }
}
