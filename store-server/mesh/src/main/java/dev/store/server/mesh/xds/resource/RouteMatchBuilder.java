package dev.store.server.mesh.xds.resource;

import dev.store.api.traffic.QueryValues;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficValueMatch;
import dev.store.server.mesh.policy.PolicyWarnings;
import dev.store.server.mesh.xds.v3.HeaderMatcher;
import dev.store.server.mesh.xds.v3.QueryParameterMatcher;
import dev.store.server.mesh.xds.v3.RegexMatcher;
import dev.store.server.mesh.xds.v3.RouteMatch;
import dev.store.server.mesh.xds.v3.StringMatcher;
import java.util.Locale;
import java.util.stream.Collectors;

/** Builds the match conditions of xDS routes. */
public final class RouteMatchBuilder {
    static final RouteMatch ALL = RouteMatch.newBuilder().setPrefix("/").build();

    private static final String POST = "POST";
    private static final String AUTHORITY = ":authority";

    private RouteMatchBuilder() {}

    /** Whether a client can be sent a match. A gRPC call is a POST without a query, and gRPC cannot match the header {@code :path}. */
    static boolean isUsable(TrafficMatch match, NodeInfo nodeInfo) {
        boolean forGrpc = match.getQueryCount() == 0
                && (match.getMethodsCount() == 0
                        || match.getMethodsList().stream().anyMatch(POST::equalsIgnoreCase))
                && match.getHeadersList().stream()
                        .noneMatch(header -> header.getName().startsWith(":"));
        return (forGrpc || nodeInfo.isProxy()) && PolicyWarnings.isUsable(match);
    }

    /** Restricts a match to the requests whose authority matches a regular expression. */
    public static RouteMatch withAuthority(RouteMatch match, String regex) {
        return match.toBuilder().addHeaders(matching(AUTHORITY, regex)).build();
    }

    /** Restricts a match to plaintext requests that name a port other than 80. */
    static RouteMatch onlyPlaintextWithPort(RouteMatch match) {
        return match.toBuilder()
                .addHeaders(matching("x-forwarded-proto", "http"))
                .addHeaders(matching(AUTHORITY, ".*:[0-9]+"))
                .addHeaders(matching(AUTHORITY, ".*:80").setInvertMatch(true))
                .build();
    }

    /** Restricts a match to gRPC calls. */
    static RouteMatch onlyGrpc(RouteMatch match) {
        return match.toBuilder()
                .setGrpc(RouteMatch.GrpcRouteMatchOptions.getDefaultInstance())
                .build();
    }

    /** Restricts a match to HTTP requests that are not idempotent (RFC 9110, section 9.2.2). gRPC calls are not included. */
    static RouteMatch onlyNonIdempotent(RouteMatch match) {
        return match.toBuilder()
                .addHeaders(matching(":method", "POST|PATCH"))
                .addHeaders(HeaderMatcher.newBuilder()
                        .setName("content-type")
                        .setStringMatch(StringMatcher.newBuilder().setPrefix("application/grpc"))
                        .setInvertMatch(true)
                        .setTreatMissingHeaderAsEmpty(true))
                .build();
    }

    private static HeaderMatcher.Builder matching(String name, String regex) {
        return HeaderMatcher.newBuilder()
                .setName(name)
                .setStringMatch(StringMatcher.newBuilder().setSafeRegex(regex(regex)));
    }

    /** Translates everything but the hosts, which select the virtual host. */
    static RouteMatch of(TrafficMatch match, NodeInfo nodeInfo) {
        RouteMatch.Builder result = ALL.toBuilder();
        if (!match.getPath().isEmpty()) {
            result.setPath(match.getPath());
        } else if (!match.getPathPrefix().isEmpty()) {
            result.setPrefix(match.getPathPrefix());
        } else if (!match.getPathRegex().isEmpty()) {
            result.setSafeRegex(regex(match.getPathRegex()));
        }
        if (nodeInfo.isProxy() && match.getMethodsCount() > 0) {
            String methods = match.getMethodsList().stream()
                    .map(method -> method.toUpperCase(Locale.ROOT))
                    .collect(Collectors.joining("|"));
            result.addHeaders(matching(":method", methods));
        }
        match.getHeadersList().forEach(header -> result.addHeaders(header(header, nodeInfo)));
        match.getQueryList()
                .forEach(parameter -> result.addQueryParameters(parameter(QueryValues.inAnyEncoding(parameter))));
        return result.build();
    }

    private static HeaderMatcher.Builder header(TrafficValueMatch match, NodeInfo nodeInfo) {
        String name = match.getName().toLowerCase(Locale.ROOT);
        HeaderMatcher.Builder header =
                HeaderMatcher.newBuilder().setName(nodeInfo.isProxy() && name.equals("host") ? AUTHORITY : name);
        StringMatcher text = text(match);
        if (text.equals(StringMatcher.getDefaultInstance())) {
            return header.setPresentMatch((!match.hasPresent() || match.getPresent()) != match.getInvert());
        }
        return header.setStringMatch(text).setInvertMatch(match.getInvert());
    }

    private static QueryParameterMatcher.Builder parameter(TrafficValueMatch match) {
        QueryParameterMatcher.Builder parameter =
                QueryParameterMatcher.newBuilder().setName(match.getName());
        StringMatcher text = text(match);
        return text.equals(StringMatcher.getDefaultInstance())
                ? parameter.setPresentMatch(!match.hasPresent() || match.getPresent())
                : parameter.setStringMatch(text);
    }

    private static StringMatcher text(TrafficValueMatch match) {
        StringMatcher.Builder text = StringMatcher.newBuilder();
        if (match.hasExact()) {
            text.setExact(match.getExact());
        } else if (!match.getPrefix().isEmpty()) {
            text.setPrefix(match.getPrefix());
        } else if (!match.getSuffix().isEmpty()) {
            text.setSuffix(match.getSuffix());
        } else if (!match.getRegex().isEmpty()) {
            text.setSafeRegex(regex(match.getRegex()));
        }
        return text.build();
    }

    private static RegexMatcher regex(String expression) {
        return RegexMatcher.newBuilder().setRegex(expression).build();
    }
}
