package dev.store.server.core.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import io.grpc.Status;

/**
 * Rejects requests that web pages make, which browsers mark with an {@code Origin} header. This prevents cross-site
 * request forgery: the default ports are open without any configuration, including on developers' machines, and any
 * page can make a browser post to a local port.
 */
final class OriginFilter extends SimpleDecoratingHttpService {
    OriginFilter(HttpService guarded) {
        super(guarded);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (origin == null) {
            return unwrap().serve(context, request);
        }
        return HttpErrors.response(
                Status.Code.PERMISSION_DENIED,
                "origin: \"" + origin
                        + "\" (expected: no Origin header; web pages may use only the port of http.listen)");
    }
}
