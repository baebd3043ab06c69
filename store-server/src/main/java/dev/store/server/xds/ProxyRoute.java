package dev.store.server.xds;

import com.google.protobuf.Any;
import dev.store.api.v1.TrafficHeaders;
import dev.store.api.v1.TrafficMirror;
import dev.store.api.v1.TrafficRedirect;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.server.xds.v3.HeaderValue;
import dev.store.server.xds.v3.HeaderValueOption;
import dev.store.server.xds.v3.HeaderValueOption.HeaderAppendAction;
import dev.store.server.xds.v3.RedirectAction;
import dev.store.server.xds.v3.RedirectAction.RedirectResponseCode;
import dev.store.server.xds.v3.RegexMatchAndSubstitute;
import dev.store.server.xds.v3.RegexMatcher;
import dev.store.server.xds.v3.Route;
import dev.store.server.xds.v3.RouteAction;
import dev.store.server.xds.v3.RouteMatch;
import dev.store.server.xds.v3.RuntimeFractionalPercent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What only proxies do with calls on a route: they change them, copy them, send them elsewhere. */
final class ProxyRoute {
    static final String RATE_LIMIT = "envoy.filters.http.local_ratelimit";

    private static final int ALL_PERCENT = 100;

    private ProxyRoute() {}

    static void complete(Route.Builder made, TrafficRoute route, TrafficRules rules) {
        if (rules.getRateLimit().getRequests() > 0) {
            made.putTypedPerFilterConfig(RATE_LIMIT, Any.pack(RuleForm.limit(rules.getRateLimit())));
        }
        made.addAllRequestHeadersToAdd(headers(route.getRequestHeaders()))
                .addAllRequestHeadersToRemove(route.getRequestHeaders().getRemoveList())
                .addAllResponseHeadersToAdd(headers(route.getResponseHeaders()))
                .addAllResponseHeadersToRemove(route.getResponseHeaders().getRemoveList());
        if (route.hasRedirect()) {
            made.setRedirect(redirect(route.getRedirect()));
        }
    }

    static void complete(RouteAction.Builder action, TrafficRoute route, RouteMatch match, ResourceName name) {
        String path = route.getRewrite().getPath();
        if (!path.isEmpty()) {
            if (match.getPathSpecifierCase() == RouteMatch.PathSpecifierCase.SAFE_REGEX) {
                action.setRegexRewrite(RegexMatchAndSubstitute.newBuilder()
                        .setPattern(whole())
                        .setSubstitution(path.replace("\\", "\\\\")));
            } else {
                // Of a whole path that matched it replaces all.
                action.setPrefixRewrite(path);
            }
        }
        if (!route.getRewrite().getHost().isEmpty()) {
            action.setHostRewriteLiteral(route.getRewrite().getHost());
        }
        if (route.hasMirror()) {
            TrafficMirror mirror = route.getMirror();
            int percent = mirror.getPercent() == 0 ? ALL_PERCENT : mirror.getPercent();
            action.addRequestMirrorPolicies(RouteAction.RequestMirrorPolicy.newBuilder()
                    .setCluster(name.target(mirror.getService(), mirror.getSubset()))
                    .setRuntimeFraction(
                            RuntimeFractionalPercent.newBuilder().setDefaultValue(RuleForm.percent(percent))));
        }
    }

    private static RegexMatcher whole() {
        return RegexMatcher.newBuilder().setRegex("^[^?]*").build();
    }

    private static List<HeaderValueOption> headers(TrafficHeaders headers) {
        List<HeaderValueOption> options = new ArrayList<>();
        add(options, headers.getSetMap(), HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD);
        add(options, headers.getAddMap(), HeaderAppendAction.APPEND_IF_EXISTS_OR_ADD);
        return options;
    }

    private static void add(List<HeaderValueOption> to, Map<String, String> headers, HeaderAppendAction action) {
        // In order, so that equal routes have equal bytes.
        new TreeMap<>(headers)
                .forEach((name, value) -> to.add(HeaderValueOption.newBuilder()
                        .setHeader(HeaderValue.newBuilder().setKey(name).setValue(literal(value)))
                        .setKeepEmptyValue(true)
                        .setAppendAction(action)
                        .build()));
    }

    /** Envoy reads {@code %NAME%} as an order to fill something in, even from its environment. */
    private static String literal(String value) {
        return value.replace("%", "%%");
    }

    private static RedirectAction redirect(TrafficRedirect redirect) {
        RedirectAction.Builder made = RedirectAction.newBuilder()
                .setHostRedirect(redirect.getHost())
                .setResponseCode(
                        switch (redirect.getStatus()) {
                            case 302 -> RedirectResponseCode.FOUND;
                            case 303 -> RedirectResponseCode.SEE_OTHER;
                            case 307 -> RedirectResponseCode.TEMPORARY_REDIRECT;
                            case 308 -> RedirectResponseCode.PERMANENT_REDIRECT;
                            default -> RedirectResponseCode.MOVED_PERMANENTLY;
                        });
        if (!redirect.getPath().isEmpty()) {
            made.setPathRedirect(redirect.getPath());
        }
        if (redirect.getHttps()) {
            made.setHttpsRedirect(true);
        }
        return made.build();
    }
}
