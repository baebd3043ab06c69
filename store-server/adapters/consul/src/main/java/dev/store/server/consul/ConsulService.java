package dev.store.server.consul;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.raft.LeaderContact;
import dev.store.server.consul.filter.ConsulFilter;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulQueryParams;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.ConsulBackend;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.ConsulRoutes;
import dev.store.server.consul.request.LocalLockState;
import dev.store.server.consul.session.SessionMonitor;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.ClassifiedService;
import dev.store.server.kernel.http.ListBody;
import dev.store.server.kernel.http.NonStreamingService;
import dev.store.server.kernel.http.PermissionChecks;
import dev.store.server.kernel.http.RequestTimeouts;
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
final class ConsulService implements NonStreamingService, ClassifiedService {
    private static final Logger LOG = LoggerFactory.getLogger(ConsulService.class);

    private static final String PATH = "/v1/";

    private final ConsulBackend backend;
    private final AdapterCalls store;
    private final ConsulRoutes routes;
    private final LocalLockState lockState;
    private final SessionMonitor monitor;

    ConsulService(ConsulBackend backend, LocalLockState lockState, SessionMonitor monitor, ConsulRoutes routes) {
        this.lockState = lockState;
        this.monitor = monitor;
        this.backend = backend;
        this.store = backend.calls();
        this.routes = routes;
    }

    /** Lists are streamed. */
    @Override
    public ExchangeType exchangeType(RoutingContext request) {
        boolean oneKey = request.path().startsWith(PATH + "kv/")
                && !request.params().contains("recurse")
                && !request.params().contains("keys");
        return request.method() == HttpMethod.GET && !oneKey
                ? ExchangeType.BIDI_STREAMING
                : NonStreamingService.super.exchangeType(request);
    }

    @Override
    public WorkClass workClass(ServiceRequestContext request) {
        ConsulRoutes.Match found = routes.find(rawPathBelowV1(request));
        try {
            return found == null
                    ? WorkClass.CHANGE
                    : found.route().classifier().workClass(request.method(), new ConsulQueryParams(request.query()));
        } catch (ConsulException badQuery) {
            return WorkClass.CHANGE;
        }
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest httpRequest) {
        ConsulRoutes.Match found = routes.find(rawPathBelowV1(context));
        if (found == null) {
            return error(
                    Objects.requireNonNullElseGet(
                            UnsupportedRoutes.error(rawPathBelowV1(context)),
                            () -> ConsulException.notFound("Invalid URL path: not a recognized HTTP API endpoint")),
                    context);
        }
        if (!found.route().methods().contains(httpRequest.method())) {
            return allowedMethods(context, found.route());
        }
        // Blocking queries wait for changes, and the other calls have timeouts of their own.
        return HttpResponse.of(RequestTimeouts.readBodyThenWait(context, httpRequest)
                .thenCompose(whole -> handle(context, whole, found)));
    }

    /** Responds to {@code OPTIONS}, and to a method that the route does not have. */
    private static HttpResponse allowedMethods(ServiceRequestContext context, ConsulRoutes.Route route) {
        PermissionChecks.declarePublic(context);
        String allowed =
                route.methods().stream().map(HttpMethod::name).collect(Collectors.joining(",", "OPTIONS,", ""));
        HttpResponse response = context.method() == HttpMethod.OPTIONS
                ? response(context, ConsulResponse.empty(200))
                : error(new ConsulException(405, "method " + context.method() + " not allowed"), context);
        return response.mapHeaders(headers -> headers.withMutations(more -> more.set(HttpHeaderNames.ALLOW, allowed)));
    }

    /**
     * The raw path below {@code /v1/}. Consecutive slashes are significant in a key, and normalization would merge
     * them.
     */
    private static String rawPathBelowV1(ServiceRequestContext context) {
        String sent = context.rawPath();
        int query = sent.indexOf('?');
        String path = query < 0 ? sent : sent.substring(0, query);
        return (path.startsWith(PATH) ? path : context.path()).substring(PATH.length());
    }

    private CompletableFuture<HttpResponse> handle(
            ServiceRequestContext context, AggregatedHttpRequest httpRequest, ConsulRoutes.Match found) {
        Context.CancellableContext calls = Context.ROOT.withCancellation();
        // A client that disconnects cancels its pending calls.
        var _ = context.log().whenComplete().thenRun(() -> calls.cancel(null));
        boolean[] pretty = {false};
        CompletableFuture<ConsulResponse> response;
        try {
            ConsulQueryParams params = new ConsulQueryParams(context.query());
            pretty[0] = params.has("pretty");
            ConsulRequest request = new ConsulRequest(
                    context,
                    httpRequest.method(),
                    found.pathSuffix(),
                    params,
                    httpRequest.content(),
                    store.clientAddress(context),
                    channel(context, params, calls),
                    backend,
                    lockState);
            response = dispatch(request, found.route().handler())
                    .thenCompose(result -> ConsulFilter.withinBudget(request, result))
                    .thenApply(result -> withContact(request, result));
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        return response.thenCompose(result -> result.serialized(context, pretty[0]))
                .thenApply(written -> response(context, written))
                .exceptionally(failure -> {
                    ConsulException error = ConsulException.of(failure);
                    if (ConsulException.hasCode(failure, ErrorCode.INTERNAL)
                            && !(GrpcErrors.unwrap(failure) instanceof ConsulException)) {
                        LOG.error("Consul request failed: path={}", context.path(), failure);
                    } else if (error.status() == 500) {
                        LOG.debug("Consul request failed: path={}", context.path(), failure);
                    }
                    return error(error, context);
                });
    }

    private static ConsulResponse withContact(ConsulRequest request, ConsulResponse response) {
        LeaderContact contact =
                request.method() == HttpMethod.GET || request.context().path().equals(PATH + "txn")
                        ? request.leaderContact()
                        : LeaderContact.CURRENT;
        return contact.equals(LeaderContact.CURRENT)
                ? response
                : response.header("x-consul-knownleader", Boolean.toString(contact.known()))
                        .header(
                                "x-consul-lastcontact",
                                Long.toString(contact.age().toMillis()));
    }

    private CompletableFuture<ConsulResponse> dispatch(ConsulRequest request, ConsulRoutes.Handler handler) {
        String path = rawPathBelowV1(request.context());
        boolean agent = path.startsWith("agent/");
        // Consul's agent serves these itself, whichever datacenter its client is configured with.
        if (!agent && !path.equals("catalog/datacenters") && !path.equals("event/list")) {
            request.requireThisCluster();
        }
        if (request.method() != HttpMethod.PUT || !(agent || path.startsWith("catalog/"))) {
            return handler.handle(request);
        }
        // The write may turn a check critical that a session depends on, or make a critical check pass again. So the
        // sessions are examined both before and after it.
        String namespace = ConsulBackend.namespace(request);
        return request.onEventLoop(monitor.awaitExamined(namespace))
                .thenCompose(settled -> handler.handle(request))
                .thenCompose(response ->
                        request.onEventLoop(monitor.awaitExamined(namespace)).thenApply(settled -> response));
    }

    /** A channel for calls on behalf of the caller. A Consul token in the request is converted to a bearer token. */
    private Channel channel(ServiceRequestContext context, ConsulQueryParams params, Context.CancellableContext calls) {
        String header = Objects.requireNonNullElse(context.request().headers().get("x-consul-token"), "");
        String token = header.isEmpty() ? params.text("token") : header;
        if (!token.isEmpty()) {
            HttpRequest httpRequest = context.request();
            context.updateRequest(httpRequest.withHeaders(
                    httpRequest.headers().toBuilder().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token)));
        }
        return ClientInterceptors.intercept(store.channelFor(context), new ContextInterceptor(calls));
    }

    /** Starts each call in a gRPC context, so that cancelling the context cancels the call. */
    private record ContextInterceptor(Context context) implements ClientInterceptor {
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

    private static HttpResponse response(ServiceRequestContext context, ConsulResponse response) {
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.valueOf(response.status()));
        if (response.type() != null) {
            headers.contentType(response.type());
        }
        if (context.method() == HttpMethod.GET || context.path().equals(PATH + "txn")) {
            // Clients fail if any of these three headers is missing.
            headers.set("x-consul-index", Long.toString(Math.max(1, response.index())))
                    .set("x-consul-knownleader", "true")
                    .set("x-consul-lastcontact", "0");
        }
        response.headers().forEach(headers::set);
        return response.body().send(context, headers.build());
    }

    private static HttpResponse error(ConsulException error, ServiceRequestContext context) {
        ConsulResponse response = new ConsulResponse(
                error.status(),
                null,
                new ListBody(HttpData.ofUtf8(error.text()), null),
                MediaType.PLAIN_TEXT_UTF_8,
                0,
                0,
                Map.of());
        return response(context, response);
    }
}
