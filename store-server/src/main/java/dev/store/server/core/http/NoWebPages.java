package dev.store.server.core.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import io.grpc.Status;

/**
 * Refuses requests that a web page makes. Some ports are open without anybody's asking, also on machines where people
 * browse, and any page can have its reader's browser post to a port of his machine; browsers say so in {@code Origin}.
 */
final class NoWebPages extends SimpleDecoratingHttpService {
    NoWebPages(HttpService guarded) {
        super(guarded);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (origin == null) {
            return unwrap().serve(context, request);
        }
        return HttpErrors.answer(
                Status.Code.PERMISSION_DENIED,
                "origin: \"" + origin + "\" (expected: none; web pages may use the port of http.listen)");
    }
}
