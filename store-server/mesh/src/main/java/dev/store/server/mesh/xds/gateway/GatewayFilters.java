package dev.store.server.mesh.xds.gateway;

import com.google.protobuf.Any;
import com.google.protobuf.BoolValue;
import com.google.protobuf.Message;
import com.google.protobuf.UInt32Value;
import dev.store.api.v1.GatewayCors;
import dev.store.api.v1.GatewaySpec;
import dev.store.server.mesh.gateway.AmbiguousPath;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.gateway.Listeners;
import dev.store.server.mesh.xds.resource.ApiListenerBuilder;
import dev.store.server.mesh.xds.resource.RateLimitFilters;
import dev.store.server.mesh.xds.v3.Buffer;
import dev.store.server.mesh.xds.v3.BufferPerRoute;
import dev.store.server.mesh.xds.v3.Cors;
import dev.store.server.mesh.xds.v3.CorsPolicy;
import dev.store.server.mesh.xds.v3.DirectResponseAction;
import dev.store.server.mesh.xds.v3.ExtensionConfigSource;
import dev.store.server.mesh.xds.v3.HTTPFault;
import dev.store.server.mesh.xds.v3.HeaderMutation;
import dev.store.server.mesh.xds.v3.HeaderMutationPerRoute;
import dev.store.server.mesh.xds.v3.HeaderValueOption;
import dev.store.server.mesh.xds.v3.HttpFilter;
import dev.store.server.mesh.xds.v3.Int64Range;
import dev.store.server.mesh.xds.v3.JwtAuthentication;
import dev.store.server.mesh.xds.v3.LocalRateLimit;
import dev.store.server.mesh.xds.v3.MutationRules;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.mesh.xds.v3.StringMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The HTTP filters of a gateway's listeners, and the settings of the simple ones. The list is the same for every gateway,
 * so no route can ask for a check that its listener lacks.
 */
final class GatewayFilters {

    private static final String HEADERS = "envoy.filters.http.header_mutation";
    private static final String CORS = "envoy.filters.http.cors";
    private static final String BUFFER = "envoy.filters.http.buffer";
    private static final int BAD_REQUEST = 400;
    private static final int TOO_LARGE = 413;
    private static final List<String> CORS_METHODS = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
    private static final List<String> CORS_HEADERS = List.of("authorization", "content-type");

    private static final String ALLOW_ORIGIN = "access-control-allow-origin";

    /** The headers from which web frameworks rebuild the client's URL. Envoy itself handles {@code x-forwarded-proto}. */
    private static final List<String> FORWARDED = List.of(
            "forwarded",
            "x-forwarded-host",
            "x-forwarded-port",
            "x-forwarded-prefix",
            "x-forwarded-scheme",
            "x-forwarded-ssl");

    private GatewayFilters() {}

    /**
     * The filters before the router, in order. CORS precedes the checks, so that a preflight needs no token and a page can
     * read a refusal. Limits by address precede the token's verification, which they protect. The other limits follow it, so
     * that they can use claims, and so that requests without a valid token cannot empty a shared bucket.
     */
    static List<HttpFilter> all() {
        List<HttpFilter> filters = new ArrayList<>(List.of(
                ApiListenerBuilder.filter(HEADERS, HeaderMutation.getDefaultInstance()),
                ApiListenerBuilder.filter(CORS, Cors.getDefaultInstance())));
        filters.addAll(limits(GatewayRateLimits.BEFORE_TOKEN));
        filters.add(discovered(JwtFilter.NAME, JwtAuthentication.getDefaultInstance()));
        filters.addAll(limits(GatewayRateLimits.BEFORE_POLICY));
        filters.addAll(RateLimitFilters.filters());
        filters.addAll(limits(GatewayRateLimits.AFTER_POLICY));
        filters.add(ApiListenerBuilder.filter(BUFFER, buffer(1)).toBuilder()
                .setDisabled(true)
                .build());
        filters.add(ApiListenerBuilder.filter(ApiListenerBuilder.FAULT, HTTPFault.getDefaultInstance()));
        return filters;
    }

    private static List<HttpFilter> limits(List<String> names) {
        return names.stream()
                .map(name -> discovered(name, LocalRateLimit.getDefaultInstance()).toBuilder()
                        .setDisabled(true)
                        .build())
                .toList();
    }

    /** A filter whose configuration is a resource of its own (ECDS). Until it has one, Envoy responds with 500. */
    private static HttpFilter discovered(String name, Message type) {
        return HttpFilter.newBuilder()
                .setName(name)
                .setConfigDiscovery(ExtensionConfigSource.newBuilder()
                        .setConfigSource(ApiListenerBuilder.SAME_STREAM)
                        .addTypeUrls(Any.pack(type).getTypeUrl()))
                .build();
    }

    /** Removes the headers that no client may set from every request, before any other filter sees them. */
    static void removeOnArrival(RouteConfiguration.Builder routes, GatewaySpec spec) {
        HeaderMutationPerRoute.Builder removal = HeaderMutationPerRoute.newBuilder();
        Stream.concat(
                        EffectiveRoute.claimHeaders(spec).stream(),
                        spec.getTrustedHops() == 0 ? FORWARDED.stream() : Stream.empty())
                .flatMap(GatewayFilters::spellings)
                .map(header -> MutationRules.HeaderMutation.newBuilder()
                        .setRemove(header)
                        .build())
                .forEach(header -> removal.getMutationsBuilder()
                        .addRequestMutations(header)
                        .addRequestTrailersMutations(header));
        if (removal.hasMutations()) {
            routes.putTypedPerFilterConfig(HEADERS, Any.pack(removal.build()));
        }
    }

    /** A header name with any of its dashes as underscores. CGI and WSGI servers do not tell these names apart. */
    private static Stream<String> spellings(String header) {
        String[] parts = header.split("-", 2);
        return parts.length == 1
                ? Stream.of(header)
                : spellings(parts[1]).flatMap(rest -> Stream.of(parts[0] + "-" + rest, parts[0] + "_" + rest));
    }

    /** The first route of every host; see {@link Listeners#DISGUISED_DOT_SEGMENT}. */
    static Route refuseDisguisedDotSegments() {
        Route.Builder route = Route.newBuilder().setName("ambiguous-path");
        route.getMatchBuilder().getSafeRegexBuilder().setRegex(Listeners.DISGUISED_DOT_SEGMENT);
        return route.setDirectResponse(DirectResponseAction.newBuilder().setStatus(BAD_REQUEST))
                .build();
    }

    /** A route that responds with 400 to an {@link AmbiguousPath}. */
    static Route refuse(AmbiguousPath path) {
        Route.Builder route = refuseDisguisedDotSegments().toBuilder();
        route.getMatchBuilder().getSafeRegexBuilder().setRegex(path.merged());
        route.getMatchBuilder()
                .addHeadersBuilder()
                .setName(":path")
                .setInvertMatch(true)
                .getStringMatchBuilder()
                .getSafeRegexBuilder()
                .setRegex(path.written() + "(\\?.*)?");
        return route.build();
    }

    /** Turns a route into one that responds with 413 to the requests whose Content-Length is above a limit. */
    static Route.Builder refuseDeclaredSize(Route.Builder route, long bytes) {
        route.getMatchBuilder()
                .addHeadersBuilder()
                .setName("content-length")
                .setRangeMatch(Int64Range.newBuilder().setStart(bytes + 1).setEnd(Long.MAX_VALUE));
        return route.setDirectResponse(DirectResponseAction.newBuilder().setStatus(TOO_LARGE));
    }

    /**
     * Makes a route buffer each request, and respond with 413 once the buffer is above a limit. Envoy does not count the
     * part of the body that arrives last, so this only backs up {@link #refuseDeclaredSize} for bodies without a length.
     */
    static void limitSize(Route.Builder route, long bytes) {
        route.putTypedPerFilterConfig(
                BUFFER,
                Any.pack(BufferPerRoute.newBuilder().setBuffer(buffer(bytes)).build()));
    }

    private static Buffer buffer(long bytes) {
        return Buffer.newBuilder()
                .setMaxRequestBytes(UInt32Value.of((int) bytes))
                .build();
    }

    /** Keeps a service or its policy from admitting further origins. The CORS filter adds its own header afterwards. */
    static void dropAllowedOrigin(Route.Builder route) {
        List<HeaderValueOption> others = route.getResponseHeadersToAddList().stream()
                .filter(header -> !header.getHeader().getKey().equalsIgnoreCase(ALLOW_ORIGIN))
                .toList();
        route.clearResponseHeadersToAdd().addAllResponseHeadersToAdd(others).addResponseHeadersToRemove(ALLOW_ORIGIN);
    }

    static void allowOrigins(Route.Builder route, GatewayCors cors) {
        CorsPolicy.Builder policy = CorsPolicy.newBuilder()
                .setAllowMethods(String.join(",", cors.getMethodsCount() == 0 ? CORS_METHODS : cors.getMethodsList()))
                .setAllowHeaders(String.join(",", cors.getHeadersCount() == 0 ? CORS_HEADERS : cors.getHeadersList()))
                .setExposeHeaders(String.join(",", cors.getExposeHeadersList()))
                .setAllowCredentials(BoolValue.of(cors.getCredentials()))
                .setForwardNotMatchingPreflights(BoolValue.of(false));
        if (cors.getMaxAgeMs() > 0) {
            policy.setMaxAge(Long.toString(cors.getMaxAgeMs() / 1_000));
        }
        for (String origin : cors.getOriginsList()) {
            StringMatcher.Builder matcher = policy.addAllowOriginStringMatchBuilder();
            if (origin.contains("*.")) {
                matcher.getSafeRegexBuilder().setRegex(wildcardRegex(origin));
            } else {
                matcher.setExact(origin);
            }
        }
        route.putTypedPerFilterConfig(CORS, Any.pack(policy.build()));
    }

    /** The CORS filter ignores redirects and fixed responses, so a copy of such a route adds the headers itself. */
    static Route forAllowedOrigins(Route.Builder route, GatewayCors cors) {
        String origins = cors.getOriginsList().stream()
                .map(origin -> origin.equals("*") ? ".+" : wildcardRegex(origin))
                .collect(Collectors.joining("|"));
        route.getMatchBuilder()
                .addHeadersBuilder()
                .setName("origin")
                .getStringMatchBuilder()
                .getSafeRegexBuilder()
                .setRegex(origins);
        setResponseHeader(route, ALLOW_ORIGIN, "%REQ(origin)%");
        if (cors.getCredentials()) {
            setResponseHeader(route, "access-control-allow-credentials", "true");
        }
        if (cors.getExposeHeadersCount() > 0) {
            String exposed = String.join(",", cors.getExposeHeadersList());
            setResponseHeader(route, "access-control-expose-headers", exposed.replace("%", "%%"));
        }
        return route.build();
    }

    /** @param format the value, in which Envoy expands {@code %NAME%} */
    static void setResponseHeader(Route.Builder route, String name, String format) {
        route.addResponseHeadersToAddBuilder()
                .setAppendAction(HeaderValueOption.HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD)
                .getHeaderBuilder()
                .setKey(name)
                .setValue(format);
    }

    /** A regular expression for a text in which {@code *} stands for the labels of a host name. */
    static String wildcardRegex(String text) {
        return com.google.re2j.Pattern.quote(text).replace("\\*", "[a-z0-9_.-]+");
    }
}
