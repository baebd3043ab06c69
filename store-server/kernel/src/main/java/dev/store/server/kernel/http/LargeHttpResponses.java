package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.memory.ResponseMemory;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Bounds the memory of large HTTP responses.
 *
 * <p>A response takes several times its size while it is being built and serialized, so a request needs a permit for
 * that phase. Afterwards the response counts against the {@link ResponseMemory} until the client has read it. A request
 * holds no data while it waits: its partial result is dropped, and built again once it has a permit.
 */
public final class LargeHttpResponses {
    /** Responses of at least this size are large. */
    public static final int BYTES = ResponseMemory.COUNTED_BYTES;

    /** Shorter than the 10 s after which Armeria sends its own timeout response. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    /**
     * One permit per 512 MiB of heap, because building the largest response takes about half of that. All nodes in a
     * process share the permits.
     */
    private static final AsyncSemaphore PERMITS =
            new AsyncSemaphore((int) Math.max(1, Runtime.getRuntime().maxMemory() / (512L << 20)));

    private LargeHttpResponses() {}

    /** Aborts building a response for a request that has no permit. */
    private static final class NoPermitException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NoPermitException() {
            super("no permit", null, false, false);
        }
    }

    /**
     * Builds a response. If it {@linkplain #need needs} a permit and none is free, waits for one and builds the
     * response again.
     */
    public static <T> CompletableFuture<T> gather(ServiceRequestContext request, Supplier<CompletableFuture<T>> read) {
        // The read may need the permit before it has returned a future.
        return CompletableFuture.completedFuture(read)
                .thenCompose(Supplier::get)
                .exceptionallyCompose(failure -> GrpcErrors.unwrap(failure) instanceof NoPermitException
                        ? withPermit(request, read)
                        : failed(request, failure));
    }

    /**
     * Waits for a permit, then builds a response. Use it when the data arrives in one piece whose size is not known in
     * advance.
     */
    public static <T> CompletableFuture<T> withPermit(
            ServiceRequestContext request, Supplier<CompletableFuture<T>> read) {
        return permit(request)
                .thenComposeAsync(come -> read.get(), request.eventLoop())
                .exceptionallyCompose(failure -> failed(request, failure));
    }

    /** Releases the permit now, without waiting until the client has read the error. */
    private static <T> CompletableFuture<T> failed(ServiceRequestContext request, Throwable failure) {
        PERMITS.release(request);
        return CompletableFuture.failedFuture(failure);
    }

    /**
     * Declares, inside {@link #gather}, that the response will have at least this many bytes. An exception that it
     * throws must propagate to that method.
     */
    public static void need(ServiceRequestContext request, long bytes) {
        if (bytes < BYTES || hasPermit(request)) {
            return;
        }
        if (!ResponseMemory.ofProcess().hasRoom() || !PERMITS.tryAcquire(request)) {
            throw new NoPermitException();
        }
        releaseOnCompletion(request);
    }

    static boolean hasPermit(ServiceRequestContext request) {
        return PERMITS.isHeldBy(request);
    }

    private static CompletableFuture<Void> permit(ServiceRequestContext request) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        CompletableFuture<Void> permit = PERMITS.acquire(request);
        releaseOnCompletion(request);
        return permit.copy()
                .orTimeout(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(failure instanceof TimeoutException ? tooMany() : failure))
                .thenCompose(come -> ResponseMemory.ofProcess().awaitRoom(Duration.ofNanos(end - System.nanoTime())));
    }

    private static StoreException tooMany() {
        return new StoreException(
                ErrorCode.OVERLOADED,
                "large responses: waited for other requests for " + TIMEOUT.toSeconds()
                        + " s (expected: fewer concurrent large requests; retry, or request less data at a time)");
    }

    private static void releaseOnCompletion(ServiceRequestContext request) {
        var _ = request.log().whenComplete().thenRun(() -> PERMITS.release(request));
    }

    /** Builds a response with status 200, see {@link #send(ServiceRequestContext, ResponseHeaders, HttpData)}. */
    public static HttpResponse send(ServiceRequestContext request, MediaType type, HttpData body) {
        return send(
                request,
                ResponseHeaders.builder(HttpStatus.OK).contentType(type).build(),
                body);
    }

    /** Builds a response, charges it to the memory budget, and releases the request's permit. */
    public static HttpResponse send(ServiceRequestContext request, ResponseHeaders headers, HttpData body) {
        hold(request, body.length());
        return HttpResponse.of(headers, body);
    }

    /** Charges the memory budget and releases the permit, for a route that writes its response itself. */
    public static void hold(ServiceRequestContext request, int bytes) {
        if (bytes >= BYTES) {
            Runnable release = reserve(request, bytes);
            // A response completes as soon as it is in the connection's buffer. The request log completes only when
            // that buffer has been written.
            var _ = request.log().whenComplete().thenRun(release);
        }
        PERMITS.release(request);
    }

    /** Charges a part of a response to the memory budget. Returns the action that releases it. */
    public static Runnable reserve(ServiceRequestContext request, int bytes) {
        if (bytes < BYTES) {
            return () -> {};
        }
        ResponseMemory memory = ResponseMemory.ofProcess();
        ResponseMemory.Reservation held = memory.hold(bytes, () -> disconnect(request));
        return () -> memory.release(held);
    }

    private static void disconnect(ServiceRequestContext request) {
        Channel connection = HttpClientInfo.connection(request);
        // Bypass the server's handlers, which would first wait for the responses to be written.
        ChannelHandlerContext first = connection.pipeline().firstContext();
        var _ = first == null ? connection.close() : first.close();
    }
}
