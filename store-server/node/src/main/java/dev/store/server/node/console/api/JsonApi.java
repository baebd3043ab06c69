package dev.store.server.node.console.api;

import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ResolveRequest;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.ApiErrors;
import dev.store.server.kernel.http.ClassifiedService;
import dev.store.server.kernel.http.ProtoJson;
import dev.store.server.kernel.http.RequestTimeouts;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP service of the JSON API. The path selects a method of {@code store.v1}, which is called in process on behalf
 * of the sender, so authorization, limits, audit and metrics are those of gRPC. As in gRPC, a call has no deadline
 * unless the client sets one, and is canceled when the client disconnects.
 */
public final class JsonApi implements ClassifiedService {
    /** The interface name in the audit log and in {@code from_interface}. */
    public static final String INTERFACE = "api";

    /** The query parameter that sets the deadline of a call. */
    public static final String TIMEOUT = "timeout_ms";

    /** The largest value of {@link #TIMEOUT}. It exceeds the longest wait for a lock. */
    public static final long MAX_TIMEOUT_MILLIS = Duration.ofDays(7).toMillis();

    /** The query parameter that holds the request of a GET. */
    public static final String REQUEST = "request";

    static final ProtoJson JSON = new ProtoJson(JsonFormat.printer().alwaysPrintFieldsWithNoPresence());

    private final AdapterCalls store;
    private final ApiMethods methods;

    public JsonApi(AdapterCalls store, ApiMethods methods) {
        this.store = store;
        this.methods = methods;
    }

    @Override
    public WorkClass workClass(ServiceRequestContext request) {
        ApiMethod method = methods.find(request.path().substring(ApiErrors.API_PREFIX.length()));
        return method == null ? WorkClass.CHANGE : store.workClass(method.grpc());
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        context.setAdditionalResponseHeader(HttpHeaderNames.CACHE_CONTROL, "no-store");
        String path = context.path().substring(ApiErrors.API_PREFIX.length());
        ApiMethod method = methods.find(path);
        if (method == null) {
            return ApiErrors.response(
                    HttpStatus.NOT_FOUND,
                    ErrorCode.UNIMPLEMENTED,
                    "path: " + context.path() + " (expected: " + ApiErrors.API_PREFIX + " and one of "
                            + String.join(", ", methods.alternativesTo(path)) + ")");
        }
        if (request.method() != HttpMethod.POST && !(request.method() == HttpMethod.GET && method.allowsGet())) {
            return ApiErrors.notAllowed(context, method.allowsGet() ? "GET, POST" : "POST");
        }
        if (method.waits()) {
            RequestTimeouts.cancelWhenInputCloses(context);
        }
        return HttpResponse.of(RequestTimeouts.readBodyThenWait(context, request)
                .thenCompose(whole -> respond(context, method, whole).exceptionally(ApiErrors::response)));
    }

    private CompletableFuture<HttpResponse> respond(
            ServiceRequestContext context, ApiMethod method, AggregatedHttpRequest request) {
        if (!request.content().isEmpty() && !isJson(request.contentType())) {
            return CompletableFuture.completedFuture(ApiErrors.response(
                    HttpStatus.UNSUPPORTED_MEDIA_TYPE,
                    ErrorCode.INVALID_ARGUMENT,
                    "Content-Type: " + request.headers().get(HttpHeaderNames.CONTENT_TYPE, "not set")
                            + " (expected: application/json; with curl, use --json)"));
        }
        if (isGzip(request.content().array())) {
            return CompletableFuture.completedFuture(ApiErrors.response(
                    HttpStatus.BAD_REQUEST,
                    ErrorCode.INVALID_ARGUMENT,
                    "the body is compressed with gzip (expected: uncompressed JSON)"));
        }
        Executor parser = ProtoJson.executorFor(context, request.content().length());
        return CompletableFuture.supplyAsync(() -> message(context, method, request), parser)
                .thenComposeAsync(message -> call(context, method, message), context.eventLoop());
    }

    /** Looks for the magic number of RFC 1952. */
    private static boolean isGzip(byte[] body) {
        return body.length > 1 && body[0] == 0x1f && body[1] == (byte) 0x8b;
    }

    /** A page of another site can send other content types without a CORS preflight, but not this one. */
    private static boolean isJson(@Nullable MediaType type) {
        return type != null && type.is(MediaType.JSON);
    }

    private static Message message(ServiceRequestContext context, ApiMethod method, AggregatedHttpRequest request) {
        boolean get = request.method() == HttpMethod.GET;
        QueryParams query = context.queryParams();
        List<String> known = get ? List.of(REQUEST, TIMEOUT) : List.of(TIMEOUT);
        for (String name : query.names()) {
            if (!known.contains(name) || query.getAll(name).size() > 1) {
                throw new StoreException(
                        ErrorCode.INVALID_ARGUMENT,
                        "query parameter " + name + ": unknown or repeated (expected: only "
                                + String.join(" and ", known) + ", at most once)");
            }
        }
        if (get && !request.content().isEmpty()) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT, "GET with a body (expected: POST, or the query parameter request)");
        }
        byte[] json = get
                ? query.get(REQUEST, "").getBytes(StandardCharsets.UTF_8)
                : request.content().array();
        return ResumePoints.resume(
                RequestParser.parse(method.emptyRequest(), json),
                request.headers().get(HttpHeaderNames.LAST_EVENT_ID, ""));
    }

    private CompletableFuture<HttpResponse> call(ServiceRequestContext context, ApiMethod method, Message request) {
        if (context.isCancelled() || context.log().isComplete()) {
            throw new StoreException(ErrorCode.CANCELED, "the client disconnected");
        }
        if (request instanceof ResolveRequest resolve) {
            return ResolveJson.respond(context, store.channelFor(context), options(context), resolve);
        }
        CallOptions options =
                method.isStream() ? options(context) : options(context).withExecutor(MoreExecutors.directExecutor());
        ClientCall<Message, Message> call = store.channelFor(context).newCall(method.grpc(), options);
        CompletableFuture<HttpResponse> response = method.isStream()
                ? CompletableFuture.completedFuture(EventStream.start(context, method, call, request))
                : AdapterCalls.call(call, request).thenCompose(reply -> JSON.respond(context, reply));
        // Otherwise a client that has disconnected could acquire a lock that it would never release.
        var _ = context.log().whenComplete().thenRun(() -> call.cancel("the client disconnected", null));
        return response;
    }

    /** Responses are delivered on the event loop, so that they do not block the threads that produce them. */
    private static CallOptions options(ServiceRequestContext context) {
        CallOptions options = CallOptions.DEFAULT.withExecutor(context.eventLoop());
        String timeout = context.queryParam(TIMEOUT);
        if (timeout == null) {
            return options;
        }
        Long millis = Longs.tryParse(timeout);
        if (millis == null || millis < 1 || millis > MAX_TIMEOUT_MILLIS) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    TIMEOUT + ": \"" + timeout + "\" (expected: 1 to " + MAX_TIMEOUT_MILLIS + ")");
        }
        return options.withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
    }
}
