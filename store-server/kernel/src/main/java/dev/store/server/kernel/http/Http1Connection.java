package dev.store.server.kernel.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds the rules of RFC 9112 that Armeria lacks to one HTTP/1 connection. All methods run on the connection's event
 * loop.
 *
 * <ul>
 *   <li>An HTTP/1.0 client never receives chunks (section 6.1). Closing the connection marks the end of a response of
 *       unknown length.
 *   <li>A client that closes its sending side still receives the responses to its complete requests (section 9.6).
 *   <li>The connection is closed after a 408 response, because the rest of the request may never arrive.
 * </ul>
 */
final class Http1Connection extends ChannelDuplexHandler {
    /**
     * How long a half-closed connection waits for a response to begin. TCP does not tell a half-closed client from one that has
     * exited, so the wait must be bounded. It is longer than the timeout of a call.
     */
    private static final Duration HALF_CLOSED_TIMEOUT = Duration.ofSeconds(15);

    /** The versions of the requests whose responses have not begun, oldest first. */
    private final Queue<HttpVersion> awaitingResponse = new ArrayDeque<>();

    /** The number of responses that have begun and have not completely reached the socket. */
    private int writing;

    private final List<Runnable> inputListeners = new ArrayList<>();
    private boolean inputClosed;
    private boolean readingRequest;
    private boolean closeAfterResponse;
    private @Nullable Future<?> timeout;

    /** Runs a listener when the client closes its sending side, or at once if it has done so. */
    void addInputListener(Runnable listener) {
        if (inputClosed) {
            listener.run();
        } else {
            inputListeners.add(listener);
        }
    }

    void removeInputListener(Runnable listener) {
        inputListeners.remove(listener);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request) {
            awaitingResponse.add(request.protocolVersion());
            readingRequest = true;
        }
        if (message instanceof LastHttpContent) {
            readingRequest = false;
        }
        context.fireChannelRead(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            onInputClosed(context);
        } else if (!(event instanceof ChannelInputShutdownReadComplete)) {
            context.fireUserEventTriggered(event);
        }
    }

    private void onInputClosed(ChannelHandlerContext context) {
        if (isIdle() || readingRequest) {
            close(context);
            return;
        }
        inputClosed = true;
        inputListeners.forEach(Runnable::run);
        closeUnlessResponding(context);
    }

    /** A response that is being written needs no timeout: writing to a client that has exited fails. */
    private void closeUnlessResponding(ChannelHandlerContext context) {
        Runnable check = () -> {
            if (writing > 0) {
                closeUnlessResponding(context);
            } else {
                close(context);
            }
        };
        timeout = context.executor().schedule(check, HALF_CLOSED_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response) {
            if (response.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
                var _ = context.write(message, promise);
                leaveIfUpgraded(context, response);
                return;
            }
            begin(response);
        }
        if (message instanceof HttpResponse && !(message instanceof LastHttpContent)) {
            // Armeria asks for the body only when the headers have been written, which would take a system call and a
            // packet of their own.
            // If the connection has failed, the write of the body reports that.
            var _ = context.write(message);
            promise.trySuccess();
            return;
        }
        if (!(message instanceof LastHttpContent)) {
            var _ = context.write(message, promise);
            return;
        }
        boolean last = closeAfterResponse;
        context.write(message, promise.unvoid()).addListener(done -> {
            writing--;
            if (last || (inputClosed && isIdle())) {
                close(context);
            }
        });
    }

    private void leaveIfUpgraded(ChannelHandlerContext context, HttpResponse response) {
        if (response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
            context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
            context.pipeline().remove(this);
        }
    }

    private void begin(HttpResponse response) {
        writing++;
        if (HttpVersion.HTTP_1_0.equals(awaitingResponse.poll()) && HttpUtil.isTransferEncodingChunked(response)) {
            HttpUtil.setTransferEncodingChunked(response, false);
            closeAfterResponse = true;
        }
        closeAfterResponse |= response.status().equals(HttpResponseStatus.REQUEST_TIMEOUT) && readingRequest;
        if (closeAfterResponse) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
    }

    private boolean isIdle() {
        return awaitingResponse.isEmpty() && writing == 0;
    }

    private static void close(ChannelHandlerContext context) {
        var _ = context.close();
    }
}
