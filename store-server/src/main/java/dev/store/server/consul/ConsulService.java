package dev.store.server.consul;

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
import dev.store.server.http.Calls;
import dev.store.server.http.LargeBodies;
import dev.store.server.http.RequestTimeouts;
import dev.store.server.http.WholeAnswers;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes requests below {@code /v1/}, has their routes answer them, and writes the answers as Consul does. */
final class ConsulService implements WholeAnswers {
    private static final Logger LOG = LoggerFactory.getLogger(ConsulService.class);

    private static final String PATH = "/v1/";

    private final Backend backend;
    private final Calls store;
    private final ConsulRoutes routes;

    ConsulService(Backend backend, ConsulRoutes routes) {
        this.backend = backend;
        this.store = backend.calls();
        this.routes = routes;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        ConsulRoutes.Found found = routes.find(below(context));
        if (found == null) {
            return error(ConsulException.notFound("Invalid URL path: not a recognized HTTP API endpoint"), context);
        }
        if (!found.route().methods().contains(request.method())) {
            return error(new ConsulException(405, "method " + request.method() + " not allowed"), context);
        }
        // Blocking queries wait for changes, and the other calls have timeouts of their own.
        return HttpResponse.of(
                RequestTimeouts.readBodyThenWait(context, request).thenCompose(whole -> answer(context, whole, found)));
    }

    /** The path as it was sent: slashes in a row make another key, and a normalized path has lost them. */
    private static String below(ServiceRequestContext context) {
        String sent = context.rawPath();
        int query = sent.indexOf('?');
        String path = query < 0 ? sent : sent.substring(0, query);
        return (path.startsWith(PATH) ? path : context.path()).substring(PATH.length());
    }

    private CompletableFuture<HttpResponse> answer(
            ServiceRequestContext context, AggregatedHttpRequest request, ConsulRoutes.Found found) {
        Context.CancellableContext calls = Context.ROOT.withCancellation();
        // Whoever goes away gives up what he waits for.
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
                    backend);
            answer = found.route().handler().answer(ask);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        return answer.thenCompose(told -> told.written(context, pretty[0]))
                .thenApply(written -> response(context, written))
                .exceptionally(failure -> {
                    ConsulException error = ConsulException.of(failure);
                    if (error.status() == 500) {
                        LOG.debug("a request failed: path={}", context.path(), failure);
                    }
                    return error(error, context);
                });
    }

    /** Calls in the name of the caller, who may have said in Consul's way who he is. */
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

    /** Begins calls in a context, with which they end. */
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
        if (context.method() == HttpMethod.GET) {
            // Clients read all three, or fail.
            headers.set("x-consul-index", Long.toString(Math.max(1, answer.index())))
                    .set("x-consul-knownleader", "true")
                    .set("x-consul-lastcontact", "0");
        }
        return LargeBodies.send(context, headers.build(), answer.bytes());
    }

    private static HttpResponse error(ConsulException error, ServiceRequestContext context) {
        Answer answer =
                new Answer(error.status(), null, HttpData.ofUtf8(error.text()), MediaType.PLAIN_TEXT_UTF_8, 0, 0);
        return response(context, answer);
    }
}
