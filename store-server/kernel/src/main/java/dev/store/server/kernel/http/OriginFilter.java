package dev.store.server.kernel.http;

import com.google.common.base.Splitter;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stops web pages of other sites from reading or changing anything through a visitor's browser. The default ports are
 * open without any configuration, including on developers' machines, and any page can make a browser send requests to
 * them. Requests of other programs are not checked, so those may use any host name.
 *
 * <p>Against DNS rebinding, a browser must address the node by one of the {@link AllowedHosts}. Against cross-site
 * request forgery, the page that made the request must be the node's own.
 */
final class OriginFilter extends SimpleDecoratingHttpService {
    private static final String FETCH_SITE = "sec-fetch-site";
    private static final String FETCH_MODE = "sec-fetch-mode";
    private static final String FETCH_DESTINATION = "sec-fetch-dest";
    private static final Pattern WEB_ORIGIN = Pattern.compile("https?://([^/]+)");

    private final AllowedHosts hosts;
    private final Predicate<String> openToOwnPages;

    /**
     * Creates the filter.
     *
     * @param openToOwnPages whether pages of the node's own origin may request a path
     */
    OriginFilter(HttpService guarded, AllowedHosts hosts, Predicate<String> openToOwnPages) {
        super(guarded);
        this.hosts = hosts;
        this.openToOwnPages = openToOwnPages;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
        RequestHeaders headers = request.headers();
        if (!isFromBrowser(headers)) {
            return unwrap().serve(context, request);
        }
        // Stored data shares its origin with the console, so it must never run as a page. The console's files replace
        // the policy with their own.
        context.mutateAdditionalResponseHeaders(response -> response.set(
                        HttpHeaderNames.CONTENT_SECURITY_POLICY, "default-src 'none'; frame-ancestors 'none'; sandbox")
                .set("cross-origin-resource-policy", "same-origin"));
        String problem = hostProblem(headers);
        if (problem == null) {
            problem = originProblem(headers, context.path());
        }
        return problem == null
                ? unwrap().serve(context, request)
                : ApiErrors.refusal(context, new StoreException(ErrorCode.PERMISSION_DENIED, problem));
    }

    /**
     * Whether a browser sent the request. A same-origin GET to a plain HTTP name, which is what a rebinding page sends,
     * has neither {@code Origin} nor {@code Sec-Fetch-*}. The page can suppress {@code Referer}, and in some browsers
     * replace {@code User-Agent}, but it cannot remove {@code Accept-Language} (Fetch Standard, 4, "fetch"). Node.js
     * sends that header too, together with a {@code Sec-Fetch-Mode} that no page can set.
     */
    private static boolean isFromBrowser(RequestHeaders headers) {
        return headers.contains(HttpHeaderNames.ORIGIN)
                || headers.contains(FETCH_SITE)
                || hasBrowserAgent(headers)
                || (headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE) && !headers.contains(FETCH_MODE));
    }

    private static boolean hasBrowserAgent(RequestHeaders headers) {
        return headers.get(HttpHeaderNames.USER_AGENT, "").contains("Gecko");
    }

    /** A page can forge {@code X-Forwarded-Host}, so that header is checked in addition to the host, not instead. */
    private @Nullable String hostProblem(RequestHeaders headers) {
        return authorities(headers).stream()
                .filter(authority -> !hosts.allows(authority))
                .findFirst()
                .map(authority -> "host: \"" + AllowedHosts.hostOf(authority)
                        + "\" (expected: an IP address, localhost or an advertised name in requests from browsers;"
                        + " add other names to the setting http.allowed-hosts; a program counts as a browser if it"
                        + " sends Accept-Language, Origin or a browser's User-Agent)")
                .orElse(null);
    }

    private @Nullable String originProblem(RequestHeaders headers, String path) {
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        String site = headers.get(FETCH_SITE);
        boolean foreign = site != null && !site.equals("same-origin") && !site.equals("none");
        if (origin == null) {
            if (isApiMethod(path) && (foreign || (site == null && mayComeFromOtherPage(headers)))) {
                return "request from a page of another or an unknown site (expected: a page of this node; other sites may not link to the JSON API)";
            }
            return foreign && !followsLink(headers)
                    ? "Sec-Fetch-Site: " + site + " (expected: same-origin; other sites may only link to this node)"
                    : null;
        }
        if (!openToOwnPages.test(path)) {
            return "origin: \"" + origin + "\" (expected: no Origin header; on this port, web pages may use only the"
                    + " console and, while console.enabled is true, the JSON API; use the port of http.listen)";
        }
        Matcher page = WEB_ORIGIN.matcher(origin);
        if (page.matches() && (hosts.lists(page.group(1)) || (!foreign && isOwn(page.group(1), headers)))) {
            return null;
        }
        return "origin: \"" + origin + "\" (expected: the origin of this node; behind a reverse proxy, add the"
                + " proxy's host name to the setting http.allowed-hosts)";
    }

    /** If a proxy has replaced the host, only the browser knows that the page and the request have the same origin. */
    private boolean isOwn(String page, RequestHeaders headers) {
        return authorities(headers).stream().anyMatch(page::equalsIgnoreCase)
                || ("same-origin".equals(headers.get(FETCH_SITE)) && hosts.allows(page));
    }

    /** A GET of a method can have an effect: a subscriber with an id appears in the rollout status. */
    private static boolean isApiMethod(String path) {
        return path.startsWith(ApiErrors.API_PREFIX) && path.indexOf('/', ApiErrors.API_PREFIX.length()) >= 0;
    }

    /**
     * Over plain HTTP, browsers send {@code Sec-Fetch-Site} only to loopback. Only {@code Referer} then tells a page's own
     * {@code EventSource} from another site's link or image. Those always have the browser's {@code User-Agent}.
     */
    private boolean mayComeFromOtherPage(RequestHeaders headers) {
        Matcher page = WEB_ORIGIN.matcher(headers.get(HttpHeaderNames.REFERER, ""));
        return headers.method() == HttpMethod.GET
                && hasBrowserAgent(headers)
                && !(page.lookingAt() && (hosts.lists(page.group(1)) || isOwn(page.group(1), headers)));
    }

    /** Whether the user opens the URL in a window. The linking page cannot read the response. */
    private static boolean followsLink(RequestHeaders headers) {
        return headers.method() == HttpMethod.GET && "document".equals(headers.get(FETCH_DESTINATION));
    }

    /** The host and port that the request names, and those that proxies have received. */
    private static List<String> authorities(RequestHeaders headers) {
        List<String> authorities = new ArrayList<>();
        authorities.add(Objects.requireNonNullElse(headers.authority(), ""));
        for (String forwarded : headers.getAll("x-forwarded-host")) {
            Splitter.on(',').trimResults().split(forwarded).forEach(authorities::add);
        }
        return authorities;
    }
}
