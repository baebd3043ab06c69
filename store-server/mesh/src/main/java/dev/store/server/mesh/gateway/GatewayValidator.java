package dev.store.server.mesh.gateway;

import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.GatewayFixedResponse;
import dev.store.api.v1.GatewayHost;
import dev.store.api.v1.GatewayListener;
import dev.store.api.v1.GatewayRoute;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficTarget;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.mesh.policy.PolicyDocument;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Validates the listeners, hosts and routes of a parsed gateway. It looks at nothing outside the gateway. */
final class GatewayValidator {

    /** The name of a gateway, a certificate or a user. Each can be part of a file's path. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,127}");

    private static final Pattern HOST = Pattern.compile("\\*|(?=.{1,253}$)(\\*\\.)?[a-z0-9_-]+(\\.[a-z0-9_-]+)*");
    private static final int PORTS = 65_535;

    private final GatewaySpec spec;
    private final PolicyDocument document;
    private final SettingsValidator settings;
    private final Set<String> hostNames = new HashSet<>();
    private final Set<String> claimHeaders;

    GatewayValidator(GatewaySpec spec, PolicyDocument document) {
        this.spec = spec;
        this.document = document;
        this.settings = new SettingsValidator(spec, document);
        this.claimHeaders = EffectiveRoute.claimHeaders(spec);
    }

    void run() {
        if (spec.getSerializedSize() > Limits.GATEWAY_BYTES) {
            document.problem(
                    "",
                    spec.getSerializedSize() + " bytes as it is stored in memory (expected: at most "
                            + Limits.GATEWAY_BYTES + ")");
            return;
        }
        name("gateway", spec.getGateway());
        name("identity", spec.getIdentity());
        certificate("certificate", spec.getCertificate());
        if (count("listeners", spec.getListenersCount(), Limits.GATEWAY_LISTENERS)) {
            IntStream.range(0, spec.getListenersCount()).forEach(this::listener);
        }
        new IssuerValidator(document).run(spec);
        settings.gateway();
        int routes = spec.getHostsList().stream()
                .mapToInt(GatewayHost::getRoutesCount)
                .sum();
        if (routes > Limits.GATEWAY_ROUTES) {
            document.problem("hosts", routes + " routes (expected: at most " + Limits.GATEWAY_ROUTES + ")");
        } else if (count("hosts", spec.getHostsCount(), Limits.GATEWAY_HOSTS)) {
            IntStream.range(0, spec.getHostsCount()).forEach(this::host);
        }
    }

    private boolean count(String position, int count, int most) {
        if (count == 0) {
            document.problem(position, "is missing (expected: at least one)");
        }
        return count > 0 && document.between(position, count, 1, most);
    }

    private void name(String position, String name) {
        if (!name.isEmpty() && !NAME.matcher(name).matches()) {
            document.problem(
                    position,
                    PrintableText.of(name) + " (expected: a name of up to 128 characters of A-Z a-z 0-9 . _ - @)");
        }
    }

    private void certificate(String position, String name) {
        name(position, name);
        if (!name.isEmpty() && !Listeners.hasHttps(spec)) {
            document.problem(position, "has no effect (expected: a listener with protocol: https)");
        }
    }

    private void listener(int index) {
        GatewayListener listener = spec.getListeners(index);
        String position = "listeners[" + index + "]";
        document.between(position + ".port", listener.getPort(), 1, PORTS);
        if (HostAddress.canonicalIp(listener.getAddress()) == null) {
            document.problem(
                    position + ".address", PrintableText.of(listener.getAddress()) + " (expected: an IP address)");
        }
        if (!Listeners.isHttps(listener) && !listener.getProtocol().equals(Listeners.HTTP)) {
            document.problem(
                    position + ".protocol", PrintableText.of(listener.getProtocol()) + " (expected: http or https)");
        }
        for (int i = 0; i < index; i++) {
            if (Listeners.overlap(listener, spec.getListeners(i))) {
                document.problem(
                        position + ".port",
                        listener.getPort() + " is already the port of listeners[" + i + "] (expected: another port)");
            }
        }
        document.between(position + ".redirectPort", listener.getRedirectPort(), 0, PORTS);
        if (!listener.getRedirectToHttps()) {
            if (listener.getRedirectPort() != 0) {
                document.problem(position + ".redirectPort", "has no effect (expected: redirectToHttps: true)");
            }
        } else if (Listeners.isHttps(listener)) {
            document.problem(position + ".redirectToHttps", "would redirect forever (expected: protocol: http)");
        } else if (Listeners.redirectPort(spec, listener) == 0) {
            document.problem(
                    position + ".redirectToHttps",
                    "has no destination (expected: a listener with protocol: https, or redirectPort)");
        }
    }

    private void host(int index) {
        GatewayHost host = spec.getHosts(index);
        String prefix = "hosts[" + index + "].";
        count(prefix + "names", host.getNamesCount(), Limits.GATEWAY_HOST_NAMES);
        for (int i = 0; i < host.getNamesCount(); i++) {
            String name = host.getNames(i);
            if (!HOST.matcher(name).matches()) {
                document.problem(
                        prefix + "names[" + i + "]",
                        PrintableText.of(name) + " (expected: a name without port, such as api.example.com or"
                                + " *.example.com, or \"*\" for the default host)");
            } else if (!hostNames.add(name)) {
                document.problem(prefix + "names[" + i + "]", name + " appears twice (expected: in one host)");
            }
        }
        certificate(prefix + "certificate", host.getCertificate());
        if (Listeners.hasHttps(spec) && GatewayCertificates.nameFor(spec, host).isEmpty()) {
            document.problem(
                    prefix + "certificate",
                    "is missing (expected: the name of a certificate for the https listener, or "
                            + GatewayCertificates.SELF_SIGNED + " for a test)");
        }
        settings.host(prefix, host);
        count(prefix + "routes", host.getRoutesCount(), Limits.TRAFFIC_ROUTES);
        for (int i = 0; i < host.getRoutesCount(); i++) {
            route(EffectiveRoute.position(index, i), host.getRoutes(i));
        }
        document.routes(
                prefix,
                host.getRoutesList().stream()
                        .map(EffectiveRoute::asTrafficRoute)
                        .toList());
    }

    private void route(String position, GatewayRoute route) {
        int actions =
                (route.getTargetsCount() > 0 ? 1 : 0) + (route.hasRedirect() ? 1 : 0) + (route.hasResponse() ? 1 : 0);
        if (actions != 1) {
            document.problem(position, "has " + actions + " actions (expected: one of target, redirect and response)");
        } else if (route.getTargetsCount() == 0
                && (route.hasRewrite()
                        || route.hasMirror()
                        || route.hasRetry()
                        || route.hasTimeoutMs()
                        || !route.getNamespace().isEmpty())) {
            document.problem(position, "forwards nothing (expected: no namespace, rewrite, mirror, retry or timeout)");
        }
        for (int i = 0; i < route.getTargetsCount(); i++) {
            TrafficTarget target = route.getTargets(i);
            target(position + ".targets[" + i + "]", target.getService(), target.getSubset());
        }
        if (route.hasMirror()) {
            target(
                    position + ".mirror",
                    route.getMirror().getService(),
                    route.getMirror().getSubset());
        }
        try {
            var _ = Requests.namespace(route.getNamespace());
        } catch (StoreException e) {
            document.problem(
                    position + ".namespace",
                    PrintableText.of(route.getNamespace()) + " (expected: the name of a namespace)");
        }
        for (int i = 0; i < route.getMatchesCount(); i++) {
            match(position + ".matches[" + i + "]", route.getMatches(i));
        }
        if (route.hasResponse()) {
            response(position + ".response", route.getResponse());
        }
        settings.route(position + ".", route);
    }

    private void target(String position, String service, String subset) {
        if (service.isEmpty()) {
            document.problem(position + ".service", "is missing (expected: the name of a service)");
        } else if (service.contains("/")) {
            document.problem(
                    position + ".service",
                    PrintableText.of(service) + " (expected: the namespace in the route's field namespace)");
        }
        if (!subset.isEmpty()) {
            document.problem(
                    position + ".subset",
                    "a gateway has no subsets (expected: a route to the subset in the service's traffic policy)");
        }
    }

    private void match(String position, TrafficMatch match) {
        if (spec.getKeepDoubleSlashes() && (match.getPath() + match.getPathPrefix()).contains("//")) {
            document.problem(position, "has a path with a double slash (expected: pathRegex to match one)");
        }
        if (match.getHostsCount() > 0) {
            document.problem(position + ".hosts", "cannot be matched here (expected: a separate item of hosts)");
        }
        for (int i = 0; i < match.getHeadersCount(); i++) {
            if (claimHeaders.contains(match.getHeaders(i).getName().toLowerCase(Locale.ROOT))) {
                document.problem(
                        position + ".headers[" + i + "]",
                        match.getHeaders(i).getName() + " carries a claim, but the route is selected before the token"
                                + " is verified (expected: another header)");
            }
        }
    }

    private void response(String position, GatewayFixedResponse response) {
        if (response.getStatus() != 0) {
            document.between(position + ".status", response.getStatus(), 200, 599);
        }
        if (response.getBodyBytes().size() > Limits.GATEWAY_RESPONSE_BYTES) {
            document.problem(
                    position + ".body",
                    response.getBodyBytes().size() + " bytes (expected: at most " + Limits.GATEWAY_RESPONSE_BYTES
                            + ")");
        }
    }
}
