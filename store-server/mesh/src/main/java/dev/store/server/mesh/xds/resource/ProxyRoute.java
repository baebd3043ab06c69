package dev.store.server.mesh.xds.resource;

import com.google.protobuf.UInt32Value;
import com.google.protobuf.UInt64Value;
import dev.store.api.Limits;
import dev.store.api.v1.TrafficHeaders;
import dev.store.api.v1.TrafficRedirect;
import dev.store.api.v1.TrafficRoute;
import dev.store.server.mesh.policy.FlatRoute;
import dev.store.server.mesh.policy.PathChange;
import dev.store.server.mesh.policy.PathCondition;
import dev.store.server.mesh.xds.v3.HeaderValue;
import dev.store.server.mesh.xds.v3.HeaderValueOption;
import dev.store.server.mesh.xds.v3.HeaderValueOption.HeaderAppendAction;
import dev.store.server.mesh.xds.v3.RedirectAction;
import dev.store.server.mesh.xds.v3.RedirectAction.RedirectResponseCode;
import dev.store.server.mesh.xds.v3.RegexMatchAndSubstitute;
import dev.store.server.mesh.xds.v3.RegexMatcher;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.RouteAction;
import dev.store.server.mesh.xds.v3.RuntimeFractionalPercent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adds the route features that only proxies support: header changes, rewrites, mirroring, redirects and rate limits.
 */
final class ProxyRoute {
    private static final int ALL_PERCENT = 100;

    private ProxyRoute() {}

    static void complete(Route.Builder result, FlatRoute flat, ResourceName name, EnvoyTraits envoy) {
        TrafficRoute route = flat.action();
        if (!flat.bucket().isEmpty()) {
            RateLimitFilters.enable(result, RateLimitFilters.bucket(name, flat));
        }
        if (route.getRules().getRetry().getAttempts() > 1 && !route.hasRedirect()) {
            // A request whose body did not fit the buffer is not retried.
            if (envoy.isRecent()) {
                result.setRequestBodyBufferLimit(UInt64Value.of(Limits.TRAFFIC_RETRY_BODY_BYTES));
            } else {
                result.setPerRequestBufferLimitBytes(UInt32Value.of(Limits.TRAFFIC_RETRY_BODY_BYTES));
            }
        }
        result.addAllRequestHeadersToAdd(headers(route.getRequestHeaders()))
                .addAllRequestHeadersToRemove(route.getRequestHeaders().getRemoveList())
                .addAllResponseHeadersToAdd(headers(route.getResponseHeaders()))
                .addAllResponseHeadersToRemove(route.getResponseHeaders().getRemoveList());
        if (route.hasRedirect()) {
            result.setRedirect(redirect(route.getRedirect(), flat));
        }
    }

    /**
     * Adds rewrites and mirroring.
     *
     * @param mirrorCluster ignored if the route has no mirror
     */
    static void complete(RouteAction.Builder action, FlatRoute flat, String mirrorCluster) {
        TrafficRoute route = flat.action();
        if (isPrefixRewrite(flat)) {
            action.setPrefixRewrite(flat.change().apply(flat.paths().get(0).value()));
        } else if (!flat.change().isNone()) {
            action.setRegexRewrite(substitution(flat.change()));
        }
        if (!route.getRewrite().getHost().isEmpty()) {
            action.setHostRewriteLiteral(route.getRewrite().getHost());
        }
        if (route.hasMirror()) {
            int percent = route.getMirror().getPercent();
            action.addRequestMirrorPolicies(RouteAction.RequestMirrorPolicy.newBuilder()
                    .setCluster(mirrorCluster)
                    .setRuntimeFraction(RuntimeFractionalPercent.newBuilder()
                            .setDefaultValue(RouteRuleBuilder.percent(percent == 0 ? ALL_PERCENT : percent))));
        }
    }

    /** Whether the change amounts to replacing the text that the route's path condition has matched. */
    private static boolean isPrefixRewrite(FlatRoute route) {
        PathChange change = route.change();
        PathCondition path = route.paths().get(0);
        return !change.isNone()
                && (path.kind() == PathCondition.Kind.EXACT
                        || (path.kind() == PathCondition.Kind.PREFIX
                                && !change.prefix().isEmpty()));
    }

    private static RegexMatchAndSubstitute substitution(PathChange change) {
        String replaced = change.prefix().isEmpty() ? "[^?]*" : com.google.re2j.Pattern.quote(change.prefix());
        return RegexMatchAndSubstitute.newBuilder()
                .setPattern(RegexMatcher.newBuilder().setRegex("^" + replaced))
                .setSubstitution(change.replacement().replace("\\", "\\\\"))
                .build();
    }

    private static List<HeaderValueOption> headers(TrafficHeaders headers) {
        List<HeaderValueOption> options = new ArrayList<>();
        add(options, headers.getSetMap(), HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD);
        add(options, headers.getAddMap(), HeaderAppendAction.APPEND_IF_EXISTS_OR_ADD);
        return options;
    }

    private static void add(List<HeaderValueOption> to, Map<String, String> headers, HeaderAppendAction action) {
        // Sorted, so that equal routes have equal bytes.
        new TreeMap<>(headers)
                .forEach((name, value) -> to.add(HeaderValueOption.newBuilder()
                        .setHeader(HeaderValue.newBuilder().setKey(name).setValue(literal(value)))
                        .setKeepEmptyValue(true)
                        .setAppendAction(action)
                        .build()));
    }

    /** Escapes percent signs. Envoy would expand {@code %NAME%}, even from its environment variables. */
    private static String literal(String value) {
        return value.replace("%", "%%");
    }

    private static RedirectAction redirect(TrafficRedirect redirect, FlatRoute flat) {
        RedirectAction.Builder result = RedirectAction.newBuilder()
                .setHostRedirect(redirect.getHost())
                .setResponseCode(
                        switch (redirect.getStatus()) {
                            case 302 -> RedirectResponseCode.FOUND;
                            case 303 -> RedirectResponseCode.SEE_OTHER;
                            case 307 -> RedirectResponseCode.TEMPORARY_REDIRECT;
                            case 308 -> RedirectResponseCode.PERMANENT_REDIRECT;
                            default -> RedirectResponseCode.MOVED_PERMANENTLY;
                        });
        PathChange change = flat.change();
        if (change.prefix().isEmpty() && !change.isNone()) {
            result.setPathRedirect(change.replacement());
        } else if (isPrefixRewrite(flat)) {
            result.setPrefixRewrite(change.apply(flat.paths().get(0).value()));
        } else if (!change.isNone()) {
            result.setRegexRewrite(substitution(change));
        }
        if (redirect.getHttps()) {
            result.setHttpsRedirect(true);
        }
        return result.build();
    }
}
