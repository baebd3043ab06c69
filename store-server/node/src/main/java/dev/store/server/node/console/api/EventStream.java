package dev.store.server.node.console.api;

import com.google.common.base.Enums;
import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.WatchCanceled;
import dev.store.api.v1.WatchResponse;
import dev.store.server.kernel.http.ApiErrors;
import dev.store.server.kernel.http.LargeHttpResponses;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Writes the responses of a streaming call as server-sent events. All methods run on the request's event loop.
 *
 * <p>For backpressure, the next message is requested only after the client has consumed the previous one, so a stream
 * holds at most one message, which counts against the node's response memory. The HTTP headers wait for the first
 * message, so that a call that is refused gets the HTTP status of its error.
 */
final class EventStream extends ClientCall.Listener<Message> {
    /** Well below the idle timeouts of common proxies, which are 30 s or more. */
    static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(15);

    private static final ResponseHeaders HEADERS = ResponseHeaders.builder(HttpStatus.OK)
            .contentType(MediaType.EVENT_STREAM)
            // Stops nginx from buffering the events.
            .set("x-accel-buffering", "no")
            .build();

    private final ServiceRequestContext context;
    private final ClientCall<Message, Message> call;
    private final ResumePoints resumePoints;
    private final HttpResponseWriter out = HttpResponse.streaming();

    /** Completes when the latest event has been serialized and queued. The end of the stream waits for it. */
    private CompletableFuture<Void> queued = CompletableFuture.completedFuture(null);

    /** The number of events and heartbeats that the client has not consumed yet. */
    private int unconsumed;

    private boolean headersWritten;

    private EventStream(ServiceRequestContext context, ClientCall<Message, Message> call, Message request) {
        this.context = context;
        this.call = call;
        resumePoints = new ResumePoints(request);
    }

    /** Starts the call, and returns its response. The caller cancels the call when the HTTP request is over. */
    static HttpResponse start(
            ServiceRequestContext context, ApiMethod method, ClientCall<Message, Message> call, Message request) {
        EventStream stream = new EventStream(context, call, request);
        call.start(stream, new Metadata());
        call.request(1);
        call.sendMessage(request);
        if (method.closesRequests()) {
            call.halfClose();
        }
        long interval = HEARTBEAT_INTERVAL.toMillis();
        ScheduledFuture<?> heartbeats = context.eventLoop()
                .withoutContext()
                .scheduleWithFixedDelay(stream::heartbeat, interval, interval, TimeUnit.MILLISECONDS);
        var _ = context.log().whenComplete().thenRun(() -> heartbeats.cancel(false));
        return stream.out;
    }

    @Override
    public void onMessage(Message message) {
        if (message instanceof WatchResponse watch && watch.hasCanceled()) {
            // The gRPC stream would stay open for other watches, but this one has no others.
            fail(errorOf(watch.getCanceled()));
            return;
        }
        OptionalLong id = resumePoints.idOf(message);
        String start = (id.isPresent() ? "id: " + id.getAsLong() + "\n" : "") + "data: ";
        unconsumed++;
        queued = JsonApi.JSON
                .encode(context, message)
                .thenAcceptAsync(json -> writeEvent(start, json), context.eventLoop())
                .exceptionallyAsync(
                        failure -> {
                            fail(failure);
                            return null;
                        },
                        context.eventLoop());
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        var _ = queued.thenRunAsync(
                () -> {
                    if (status.isOk()) {
                        writeHeaders();
                        out.close();
                    } else {
                        fail(status.asRuntimeException(trailers));
                    }
                },
                context.eventLoop());
    }

    private void writeEvent(String start, List<HttpData> json) {
        Runnable release = LargeHttpResponses.reserve(
                context, json.stream().mapToInt(HttpData::length).sum());
        writeHeaders();
        write(HttpData.ofUtf8(start));
        json.forEach(this::write);
        write(HttpData.ofUtf8("\n\n"));
        var _ = out.whenConsumed()
                .whenCompleteAsync(
                        (consumed, failure) -> {
                            release.run();
                            unconsumed--;
                            if (failure == null && out.isOpen()) {
                                call.request(1);
                            }
                        },
                        context.eventLoop());
    }

    private void heartbeat() {
        if (unconsumed == 0 && out.isOpen()) {
            unconsumed++;
            writeHeaders();
            write(HttpData.ofUtf8(": heartbeat\n\n"));
            var _ = out.whenConsumed().thenRunAsync(() -> unconsumed--, context.eventLoop());
        }
    }

    private void fail(Throwable failure) {
        if (headersWritten) {
            write(HttpData.ofUtf8("event: error\ndata: " + ApiErrors.body(failure) + "\n\n"));
        } else {
            headersWritten = true;
            write(ApiErrors.headers(failure));
            write(HttpData.ofUtf8(ApiErrors.body(failure)));
        }
        out.close();
    }

    private void writeHeaders() {
        if (!headersWritten) {
            headersWritten = true;
            write(HEADERS);
        }
    }

    private void write(HttpObject part) {
        // Fails only if the response is closed or the client has disconnected, and then the call is canceled.
        var _ = out.tryWrite(part);
    }

    private static StoreException errorOf(WatchCanceled canceled) {
        ErrorCode code =
                Enums.getIfPresent(ErrorCode.class, canceled.getReason()).or(ErrorCode.INTERNAL);
        Map<String, String> details = code == ErrorCode.COMPACTED
                ? Map.of("compact_revision", Long.toString(canceled.getCompactRevision()))
                : Map.of();
        return new StoreException(code, canceled.getMessage(), details, null);
    }
}
