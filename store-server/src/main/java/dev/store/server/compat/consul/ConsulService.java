package dev.store.server.compat.consul;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.server.core.http.Calls;
import dev.store.server.core.http.LargeBodies;
import dev.store.server.core.http.PermissionChecks;
import dev.store.server.core.http.RequestTimeouts;
import dev.store.server.core.http.WholeAnswers;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP service for {@code /v1/}: dispatches each request to its route handler, and writes the response in Consul's
 * format.
 */
final class ConsulService implements WholeAnswers {
    private static final Logger LOG = LoggerFactory.getLogger(ConsulService.class);

    private static final String PATH = "/v1/";

    private final Backend backend;
    private final Calls store;
    private final ConsulRoutes routes;
    private final LocalMember member;
    private final SessionMonitor monitor;

    ConsulService(Backend backend, LocalMember member, SessionMonitor monitor, ConsulRoutes routes) {
        this.member = member;
        this.monitor = monitor;
        this.backend = backend;
        this.store = backend.calls();
        this.routes = routes;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        ConsulRoutes.Found found = routes.find(below(context));
        if (found == null) {
            return error(
                    Objects.requireNonNullElseGet(
                            UnofferedRoutes.error(below(context)),
                            () -> ConsulException.notFound("Invalid URL path: not a recognized HTTP API endpoint")),
                    context);
        }
        if (!found.route().methods().contains(request.method())) {
            return allowedMethods(context, found.route());
        }
        // Blocking queries wait for changes, and the other calls have timeouts of their own.
        return HttpResponse.of(
                RequestTimeouts.readBodyThenWait(context, request).thenCompose(whole -> answer(context, whole, found)));
    }

    /** Responds to {@code OPTIONS}, and to a method that the route does not have. */
    private static HttpResponse allowedMethods(ServiceRequestContext context, ConsulRoutes.Route route) {
        PermissionChecks.declarePublic(context);
        String allowed =
                route.methods().stream().map(HttpMethod::name).collect(Collectors.joining(",", "OPTIONS,", ""));
        HttpResponse response = context.method() == HttpMethod.OPTIONS
                ? response(context, Answer.empty(200))
                : error(new ConsulException(405, "method " + context.method() + " not allowed"), context);
        return response.mapHeaders(headers -> headers.withMutations(more -> more.set(HttpHeaderNames.ALLOW, allowed)));
    }

    /**
     * The raw path below {@code /v1/}. Consecutive slashes are significant in a key, and normalization would merge
     * them.
     */
    private static String below(ServiceRequestContext context) {
        String sent = context.rawPath();
        int query = sent.indexOf('?');
        String path = query < 0 ? sent : sent.substring(0, query);
        return (path.startsWith(PATH) ? path : context.path()).substring(PATH.length());
    }

    private CompletableFuture<HttpResponse> answer(
            ServiceRequestContext context, AggregatedHttpRequest request, ConsulRoutes.Found found) {
        Context.CancellableContext calls = Context.ROOT.withCancellation();
        // A client that disconnects cancels its pending calls.
        var unused = context.log().whenComplete().thenRun(() -> calls.cancel(null));
        boolean[] pretty = {false};
        CompletableFuture<Answer> answer;
        try {
            Params params = new Params(context.query());
            pretty[0] = params.has("pretty");
            Ask ask = new Ask(
                    context,
                    request.method(),
                    found.rest(),
                    params,
                    request.content(),
                    store.from(context),
                    channel(context, params, calls),
                    backend,
                    member);
            answer = dispatch(ask, found.route().handler());
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        return answer.thenCompose(told -> told.written(context, pretty[0]))
                .thenApply(written -> response(context, written))
                .exceptionally(failure -> {
                    ConsulException error = ConsulException.of(failure);
                    if (error.status() == 500) {
                        LOG.debug("Consul request failed: path={}", context.path(), failure);
                    }
                    return error(error, context);
                });
    }

    private CompletableFuture<Answer> dispatch(Ask ask, ConsulRoutes.Handler handler) {
        String path = below(ask.context());
        boolean agent = path.startsWith("agent/");
        // Consul's agent serves these itself, whichever datacenter its client is configured with.
        if (!agent && !path.equals("catalog/datacenters") && !path.equals("event/list")) {
            ask.requireThisCluster();
        }
        if (ask.method() != HttpMethod.PUT || !(agent || path.startsWith("catalog/"))) {
            return handler.answer(ask);
        }
        // The write may turn a check critical that a session depends on, or make a critical check pass again. So the
        // sessions are examined both before and after it.
        String namespace = Backend.namespace(ask);
        return ask.onEventLoop(monitor.settle(namespace))
                .thenCompose(settled -> handler.answer(ask))
                .thenCompose(
                        answer -> ask.onEventLoop(monitor.settle(namespace)).thenApply(settled -> answer));
    }

    /** A channel for calls on behalf of the caller. A Consul token in the request is converted to a bearer token. */
    private Channel channel(ServiceRequestContext context, Params params, Context.CancellableContext calls) {
        String header = Objects.requireNonNullElse(context.request().headers().get("x-consul-token"), "");
        String token = header.isEmpty() ? params.text("token") : header;
        if (!token.isEmpty()) {
            HttpRequest request = context.request();
            context.updateRequest(request.withHeaders(
                    request.headers().toBuilder().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token)));
        }
        return ClientInterceptors.intercept(store.by(context), new Within(calls));
    }

    /** Starts each call in a gRPC context, so that cancelling the context cancels the call. */
    private record Within(Context context) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            Context before = context.attach();
            try {
                return next.newCall(method, options);
            } finally {
                context.detach(before);
            }
        }
    }

    private static HttpResponse response(ServiceRequestContext context, Answer answer) {
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.valueOf(answer.status()));
        if (answer.type() != null) {
            headers.contentType(answer.type());
        }
        if (context.method() == HttpMethod.GET || context.path().equals(PATH + "txn")) {
            // Clients fail if any of these three headers is missing.
            headers.set("x-consul-index", Long.toString(Math.max(1, answer.index())))
                    .set("x-consul-knownleader", "true")
                    .set("x-consul-lastcontact", "0");
        }
        answer.headers().forEach(headers::set);
        return LargeBodies.send(context, headers.build(), answer.bytes());
    }

    private static HttpResponse error(ConsulException error, ServiceRequestContext context) {
        Answer answer = new Answer(
                error.status(), null, HttpData.ofUtf8(error.text()), MediaType.PLAIN_TEXT_UTF_8, 0, 0, Map.of());
        return response(context, answer);
    }
}
