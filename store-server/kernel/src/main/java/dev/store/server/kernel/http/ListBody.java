package dev.store.server.kernel.http;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The body of an HTTP response whose size has no limit. Its start is serialized at once, which is all there is of most lists.
 * Each further chunk is serialized when the client has read the one before, so the memory does not grow with the response.
 *
 * <p>The route must not be {@linkplain NonStreamingService non-streaming}, or Armeria would collect the chunks.
 *
 * @param rest null if {@code head} is the whole body, which can then be sent more than once
 */
public record ListBody(HttpData head, @Nullable Iterator<HttpData> rest) {
    private static final int HEAD_BYTES = 1 << 20;

    /** A chunk, and the decoded element that is being written. */
    private static final int WORKING_BYTES = 1 << 20;

    /** A list keeps replaced instances in memory until it has been read. */
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final AttributeKey<Long> RETAINED = AttributeKey.valueOf(ListBody.class, "retained");

    public static ListBody of(Iterator<HttpData> chunks) {
        return of(chunks, HEAD_BYTES);
    }

    /** Serializes about {@code headBytes} now. */
    public static ListBody of(Iterator<HttpData> chunks, long headBytes) {
        List<byte[]> head = new ArrayList<>();
        long bytes = 0;
        while (bytes < headBytes && chunks.hasNext()) {
            byte[] chunk = chunks.next().array();
            head.add(chunk);
            bytes += chunk.length;
        }
        return new ListBody(HttpData.wrap(Bytes.concat(head.toArray(byte[][]::new))), chunks.hasNext() ? chunks : null);
    }

    /** Declares memory that the chunks of a request's list are computed from, such as an index. It counts while they are sent. */
    public static void retain(ServiceRequestContext request, long bytes) {
        request.setAttr(RETAINED, retained(request) + bytes);
    }

    private static long retained(ServiceRequestContext request) {
        return Objects.requireNonNullElse(request.attr(RETAINED), 0L);
    }

    /** Builds a response with status 200, inside {@link LargeHttpResponses#gather}. */
    public HttpResponse send(ServiceRequestContext request, MediaType type) {
        LargeHttpResponses.need(request, head.length());
        return send(
                request,
                ResponseHeaders.builder(HttpStatus.OK).contentType(type).build());
    }

    /** Builds a response, charges it to the memory budget, and releases the request's permit. */
    public HttpResponse send(ServiceRequestContext request, ResponseHeaders headers) {
        if (rest == null) {
            return LargeHttpResponses.send(request, headers, head);
        }
        LargeHttpResponses.hold(request, Ints.saturatedCast(retained(request) + head.length() + WORKING_BYTES));
        request.setRequestTimeout(TimeoutMode.SET_FROM_NOW, TIMEOUT);
        HttpResponseWriter out = HttpResponse.streaming();
        if (out.tryWrite(headers) && out.tryWrite(head)) {
            continueWhenRead(request, out, rest);
        }
        return out;
    }

    /** A failure closes the connection before the last chunk, so that a client does not take a part for the whole list. */
    private static void continueWhenRead(
            ServiceRequestContext request, HttpResponseWriter out, Iterator<HttpData> chunks) {
        var _ = out.whenConsumed()
                .thenRunAsync(
                        () -> {
                            if (!chunks.hasNext()) {
                                out.close();
                            } else if (out.tryWrite(chunks.next())) {
                                continueWhenRead(request, out, chunks);
                            }
                        },
                        request.blockingTaskExecutor())
                .exceptionally(failure -> {
                    out.abort(failure);
                    return null;
                });
    }
}
