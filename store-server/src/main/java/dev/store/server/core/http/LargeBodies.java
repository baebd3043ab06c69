package dev.store.server.core.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.server.core.grpc.AnswerMemory;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The memory of large answers over HTTP. One takes several times its size while it is gathered and written, so requests take turns
 * for that; then it counts in the {@link AnswerMemory} until the caller has read it. Who has to wait holds nothing meanwhile: what
 * it had gathered is dropped, and gathered again when its turn has come.
 */
public final class LargeBodies {
    /** From here on an answer is large. */
    public static final int BYTES = 64 << 10;

    /** Less than the 10 s after which Armeria answers by itself. */
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    /** The largest answer takes about half of this heap while it is made. All nodes of a process share its memory. */
    private static final Turns TURNS =
            new Turns((int) Math.max(1, Runtime.getRuntime().maxMemory() / (512L << 20)));

    private LargeBodies() {}

    /** Ends what is gathered for a request whose turn it is not. */
    private static final class NotNow extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotNow() {
            super("not its turn", null, false, false);
        }
    }

    /** Runs what reads an answer, and once more in its turn if it {@linkplain #need needs} one that is not to be had at once. */
    public static <T> CompletableFuture<T> gather(ServiceRequestContext request, Supplier<CompletableFuture<T>> read) {
        return read.get()
                .exceptionallyCompose(failure -> GrpcErrors.unwrap(failure) instanceof NotNow
                        ? inTurn(request, read)
                        : failed(request, failure));
    }

    /** Runs what reads an answer only in its turn: for one that comes in one piece, of which nobody knows before how large it is. */
    public static <T> CompletableFuture<T> inTurn(ServiceRequestContext request, Supplier<CompletableFuture<T>> read) {
        return turn(request)
                .thenComposeAsync(come -> read.get(), request.eventLoop())
                .exceptionallyCompose(failure -> failed(request, failure));
    }

    /** Its turn ends now, not when its caller has read of the failure. */
    private static <T> CompletableFuture<T> failed(ServiceRequestContext request, Throwable failure) {
        TURNS.leave(request);
        return CompletableFuture.failedFuture(failure);
    }

    /** Says, within {@link #gather}, that the answer will have at least so many bytes; what it throws must get through to there. */
    public static void need(ServiceRequestContext request, long bytes) {
        if (bytes < BYTES || TURNS.isHeldBy(request)) {
            return;
        }
        if (!AnswerMemory.ofProcess().hasRoom() || !TURNS.take(request)) {
            throw new NotNow();
        }
        leaveInTheEnd(request);
    }

    private static CompletableFuture<Void> turn(ServiceRequestContext request) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        CompletableFuture<Void> turn = TURNS.await(request);
        leaveInTheEnd(request);
        return turn.copy()
                .orTimeout(PATIENCE.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(failure instanceof TimeoutException ? tooMany() : failure))
                .thenCompose(come -> AnswerMemory.ofProcess().room(Duration.ofNanos(end - System.nanoTime())));
    }

    private static StoreException tooMany() {
        return new StoreException(
                ErrorCode.OVERLOADED,
                "large answers: others were made for " + PATIENCE.toSeconds()
                        + " s (expected: fewer at once; ask again, or for less at a time)");
    }

    private static void leaveInTheEnd(ServiceRequestContext request) {
        var unused = request.log().whenComplete().thenRun(() -> TURNS.leave(request));
    }

    /** The answer to a request that has succeeded, see {@link #send(ServiceRequestContext, ResponseHeaders, HttpData)}. */
    public static HttpResponse send(ServiceRequestContext request, MediaType type, HttpData body) {
        return send(
                request,
                ResponseHeaders.builder(HttpStatus.OK).contentType(type).build(),
                body);
    }

    /** The answer to a request, whose turn ends with it. */
    public static HttpResponse send(ServiceRequestContext request, ResponseHeaders headers, HttpData body) {
        hold(request, body.length());
        return HttpResponse.of(headers, body);
    }

    /** The same for who writes an answer of so many bytes by itself. */
    public static void hold(ServiceRequestContext request, int bytes) {
        if (bytes >= BYTES) {
            AnswerMemory memory = AnswerMemory.ofProcess();
            AnswerMemory.Held held = memory.hold(bytes, () -> cutOff(request));
            // A response is complete as soon as the connection's buffer has it; the log when that is written.
            var unused = request.log().whenComplete().thenRun(() -> memory.release(held));
        }
        TURNS.leave(request);
    }

    private static void cutOff(ServiceRequestContext request) {
        Channel connection = Origin.connection(request);
        // Past the server's handlers, which would first wait for the answers to be written.
        ChannelHandlerContext first = connection.pipeline().firstContext();
        var unused = first == null ? connection.close() : first.close();
    }
}
