package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;

/**
 * Lets a client of the JSON API send its token in {@code X-Store-Token}, because a reverse proxy with its own users needs
 * {@code Authorization} for itself.
 */
final class TokenHeader {
    private static final String NAME = "x-store-token";

    /** The value with which a client without a token has {@code Authorization} ignored. Proxies may drop an empty header. */
    private static final String NONE = "none";

    private TokenHeader() {}

    /** Returns the request with the header's token, if it has one, as its {@code Authorization}. */
    static HttpRequest apply(ServiceRequestContext context, HttpRequest request) {
        String token = request.headers().get(NAME, "");
        if (token.isEmpty() || !context.path().startsWith(ApiErrors.API_PREFIX)) {
            return request;
        }
        RequestHeadersBuilder headers = request.headers().toBuilder().removeAndThen(HttpHeaderNames.AUTHORIZATION);
        if (!token.equals(NONE)) {
            headers.set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token);
        }
        HttpRequest replaced = request.withHeaders(headers);
        context.updateRequest(replaced);
        return replaced;
    }

    /**
     * Sends the console 403 instead of 401 if its request has a Basic credential. A browser would take 401 as the proxy's
     * rejection of that credential. The console reads the error's code, which stays the same.
     */
    static HttpResponse keepProxyLogin(HttpRequest original, HttpResponse response) {
        if (!original.headers().contains("x-requested-with", "store-console")
                || BasicAuthenticator.credentials(original) == null) {
            return response;
        }
        return response.mapHeaders(headers -> headers.status().equals(HttpStatus.UNAUTHORIZED)
                ? headers.toBuilder().status(HttpStatus.FORBIDDEN).build()
                : headers);
    }
}
