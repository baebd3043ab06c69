package dev.store.server.mesh.gateway;

import dev.store.api.Limits;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.GatewayCors;
import dev.store.api.v1.GatewayHost;
import dev.store.api.v1.GatewayRateLimit;
import dev.store.api.v1.GatewayRoute;
import dev.store.api.v1.GatewaySpec;
import dev.store.server.kernel.settings.parsing.Suggestion;
import dev.store.server.mesh.policy.PolicyDocument;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Validates the settings that a gateway, a host and a route can each have: JWT, CORS, rate limits, sizes and timeouts. */
final class SettingsValidator {

    private static final long DAY_MS = 86_400_000;
    private static final Pattern ORIGIN = Pattern.compile(
            "\\*|[a-z][a-z0-9+.-]*://((\\*\\.)?[a-z0-9_-]+(\\.[a-z0-9_-]+)*|\\[[0-9a-f:]+])(:[0-9]{1,5})?");
    private static final Pattern METHOD = Pattern.compile("[A-Z]{1,32}");

    private final GatewaySpec spec;
    private final PolicyDocument document;
    private final Set<String> issuers = new LinkedHashSet<>();

    SettingsValidator(GatewaySpec spec, PolicyDocument document) {
        this.spec = spec;
        this.document = document;
        spec.getIssuersList().forEach(issuer -> issuers.add(issuer.getName()));
        issuers.add(EffectiveRoute.NO_TOKEN);
    }

    void gateway() {
        jwt("", spec.getJwtList());
        cors("", spec.getCors());
        limits("", spec.getRateLimitsList(), spec.getMaxRequestSize(), spec.getIdleTimeoutMs());
        document.time("connectionIdleTimeout", spec.getConnectionIdleTimeoutMs(), DAY_MS);
        document.between("trustedHops", spec.getTrustedHops(), 0, Limits.GATEWAY_TRUSTED_HOPS);
    }

    void host(String prefix, GatewayHost host) {
        jwt(prefix, host.getJwtList());
        cors(prefix, host.getCors());
        limits(prefix, host.getRateLimitsList(), host.getMaxRequestSize(), host.getIdleTimeoutMs());
    }

    void route(String prefix, GatewayRoute route) {
        jwt(prefix, route.getJwtList());
        cors(prefix, route.getCors());
        limits(prefix, route.getRateLimitsList(), route.getMaxRequestSize(), route.getIdleTimeoutMs());
    }

    private void jwt(String prefix, List<String> names) {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (!issuers.contains(name)) {
                document.problem(
                        prefix + "jwt[" + i + "]",
                        "unknown issuer " + PrintableText.of(name) + " (expected: a name under issuers: "
                                + String.join(", ", issuers) + Suggestion.forName(name, issuers) + ")");
            } else if (!seen.add(name)) {
                document.problem(prefix + "jwt[" + i + "]", name + " appears twice (expected: once)");
            }
        }
    }

    private void cors(String prefix, GatewayCors cors) {
        String position = prefix + "cors.";
        if (cors.getOriginsCount() == 0 && !cors.equals(GatewayCors.getDefaultInstance())) {
            document.problem(position + "origins", "is missing (expected: origins such as https://shop.example.com)");
        }
        each(
                position + "origins",
                cors.getOriginsList(),
                matching(ORIGIN, "an origin in lower case and without a path, such as https://shop.example.com, or *"));
        each(position + "methods", cors.getMethodsList(), matching(METHOD, "a method such as GET"));
        each(position + "headers", cors.getHeadersList(), document::headerName);
        each(position + "exposeHeaders", cors.getExposeHeadersList(), document::headerName);
        document.time(position + "maxAge", cors.getMaxAgeMs(), DAY_MS);
        if (cors.getCredentials() && cors.getOriginsList().contains("*")) {
            document.problem(
                    position + "credentials",
                    "would let every web site act as a signed-in user (expected: origins other than *)");
        }
    }

    private BiConsumer<String, String> matching(Pattern pattern, String expected) {
        return (position, value) -> {
            if (!pattern.matcher(value).matches()) {
                document.problem(position, PrintableText.of(value) + " (expected: " + expected + ")");
            }
        };
    }

    private void each(String position, List<String> values, BiConsumer<String, String> check) {
        document.between(position, values.size(), 0, Limits.GATEWAY_LIST_ITEMS);
        for (int i = 0; i < values.size(); i++) {
            check.accept(position + "[" + i + "]", values.get(i));
        }
    }

    private void limits(String prefix, List<GatewayRateLimit> rates, long maxRequestSize, long idleTimeoutMs) {
        document.between(prefix + "maxRequestSize", maxRequestSize, 0, Limits.GATEWAY_REQUEST_BYTES);
        document.time(prefix + "idleTimeout", idleTimeoutMs, DAY_MS);
        document.between(prefix + "rateLimits", rates.size(), 0, Limits.GATEWAY_RATE_LIMITS);
        for (int i = 0; i < rates.size(); i++) {
            GatewayRateLimit limit = rates.get(i);
            String position = prefix + "rateLimits[" + i + "]";
            document.between(position + ".requests", limit.getRequests(), 1, Integer.MAX_VALUE);
            document.between(position + ".burst", limit.getBurst(), 0, Integer.MAX_VALUE);
            document.time(position + ".per", limit.getPerMs(), DAY_MS);
            if (!limit.getByHeader().isEmpty()) {
                document.headerName(position + ".byHeader", limit.getByHeader());
                if (limit.getByClientAddress()) {
                    document.problem(position, "has two keys (expected: byHeader or byClientAddress)");
                }
            }
        }
    }
}
