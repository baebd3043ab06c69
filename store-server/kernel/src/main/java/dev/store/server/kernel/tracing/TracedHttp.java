package dev.store.server.kernel.tracing;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import dev.store.raft.v1.TraceContext;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;

/** Creates a span for each HTTP request. The in-process gRPC calls for the request become its children. */
final class TracedHttp extends SimpleDecoratingHttpService {
    // Attribute names from OpenTelemetry's HTTP semantic conventions.
    private static final AttributeKey<String> METHOD = AttributeKey.stringKey("http.request.method");
    private static final AttributeKey<String> ROUTE = AttributeKey.stringKey("http.route");
    private static final AttributeKey<Long> STATUS = AttributeKey.longKey("http.response.status_code");

    private final Tracing tracing;

    TracedHttp(HttpService service, Tracing tracing) {
        super(service);
        this.tracing = tracing;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
        String route = context.config().route().patternString();
        Span span = tracing.begin(
                request.method() + " " + route,
                TraceHeaders.of(name -> request.headers().get(name)));
        if (span == null) {
            return unwrap().serve(context, request);
        }
        span.setAttribute(METHOD, request.method().name());
        span.setAttribute(ROUTE, route);
        TraceContext own = TraceHeaders.contextOf(span);
        HttpRequest traced = request.withHeaders(request.headers().toBuilder()
                .set(TraceHeaders.PARENT, own.getParent())
                .set(TraceHeaders.STATE, own.getState())
                .build());
        context.updateRequest(traced);
        var _ = context.log().whenComplete().thenAccept(log -> {
            int status = log.responseStatus().code();
            span.setAttribute(STATUS, (long) status);
            if (status >= 500) {
                span.setStatus(StatusCode.ERROR);
            }
            span.end();
        });
        return unwrap().serve(context, traced);
    }
}
