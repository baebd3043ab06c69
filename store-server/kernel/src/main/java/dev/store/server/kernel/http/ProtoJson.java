package dev.store.server.kernel.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.raft.HeapScale;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Writes protobuf messages as JSON for HTTP responses, on one line and with the proto field names. */
public final class ProtoJson {
    /** A message of this size or larger would delay all connections of an event loop while it is converted. */
    private static final int LARGE_BYTES = 64 << 10;

    /** A message takes three times its size while it is converted. Only a small heap lacks the reserve for that. */
    private static final int COUNTED_COPIES = Math.min(3, HeapScale.divisor());

    private final JsonFormat.Printer printer;

    /**
     * Creates a writer.
     *
     * @param printer decides which fields are written
     */
    public ProtoJson(JsonFormat.Printer printer) {
        this.printer = printer.preservingProtoFieldNames().omittingInsignificantWhitespace();
    }

    /** The executor that converts a message of this size: the calling thread, unless the message is large. */
    public static Executor executorFor(ServiceRequestContext context, int bytes) {
        return bytes < LARGE_BYTES ? Runnable::run : context.blockingTaskExecutor();
    }

    /** Returns the JSON of a message. */
    public String print(Message message) {
        try {
            return printer.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot write the response as JSON", e);
        }
    }

    /**
     * Like {@link #print}, but in chunks. In one piece, a large response would be in memory three times. While the
     * message waits for a thread, it counts against the response memory.
     */
    public CompletableFuture<List<HttpData>> encode(ServiceRequestContext context, Message message) {
        int bytes = message.getSerializedSize();
        Runnable release = LargeHttpResponses.reserve(context, bytes);
        return CompletableFuture.supplyAsync(() -> chunks(message), executorFor(context, bytes))
                .whenComplete((chunks, failure) -> release.run());
    }

    /**
     * Builds a response with status 200 on another thread. Call it on the thread that produced the message, so that it counts against
     * the response memory without a gap, in which further responses would be admitted.
     */
    public CompletableFuture<HttpResponse> respond(ServiceRequestContext context, Message message) {
        int bytes = message.getSerializedSize();
        Runnable release = LargeHttpResponses.reserve(context, bytes * COUNTED_COPIES);
        return CompletableFuture.supplyAsync(
                        () -> send(context, chunks(message)),
                        bytes < LARGE_BYTES ? context.eventLoop() : context.blockingTaskExecutor())
                .whenComplete((response, failure) -> release.run());
    }

    private static HttpResponse send(ServiceRequestContext context, List<HttpData> parts) {
        int bytes = parts.stream().mapToInt(HttpData::length).sum();
        LargeHttpResponses.hold(context, bytes);
        ResponseHeaders headers = ResponseHeaders.builder(HttpStatus.OK)
                .contentType(MediaType.JSON)
                .contentLength(bytes)
                .build();
        if (parts.size() == 1) {
            return HttpResponse.of(headers, parts.getFirst());
        }
        // A stream lets go of each part once it has been written. Writing fails if the client has disconnected.
        HttpResponseWriter out = HttpResponse.streaming();
        boolean wanted = out.tryWrite(headers);
        for (HttpData part : parts) {
            wanted = wanted && out.tryWrite(part);
        }
        out.close();
        return out;
    }

    private List<HttpData> chunks(Message message) {
        ChunkedOutput parts = new ChunkedOutput();
        try (Writer writer = new OutputStreamWriter(parts, StandardCharsets.UTF_8)) {
            printer.appendTo(message, writer);
        } catch (IOException e) {
            throw new IllegalStateException("cannot write the response as JSON", e);
        }
        return parts.done;
    }

    /** Collects the output in chunks of limited length. */
    private static final class ChunkedOutput extends OutputStream {
        private static final int BYTES = 64 << 10;

        private final List<HttpData> done = new ArrayList<>();
        private byte[] part = new byte[1 << 10];
        private int length;

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) {
            int written = 0;
            while (written < count) {
                if (length == part.length) {
                    grow();
                }
                int now = Math.min(count - written, part.length - length);
                System.arraycopy(bytes, from + written, part, length, now);
                length += now;
                written += now;
            }
        }

        private void grow() {
            if (part.length < BYTES) {
                part = Arrays.copyOf(part, 2 * part.length);
            } else {
                finish();
                part = new byte[BYTES];
            }
        }

        private void finish() {
            done.add(HttpData.wrap(part, 0, length));
            length = 0;
        }

        @Override
        public void close() {
            finish();
        }
    }
}
