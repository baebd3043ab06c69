package dev.store.bench.fleet;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 connection with one request in flight at a time. */
final class HttpConnection extends Connection {
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final @Nullable String token;
    private CompletableFuture<Boolean> response = CompletableFuture.completedFuture(false);

    record Request(HttpMethod method, String path, String json) {}

    HttpConnection(Generator generator, @Nullable String token) {
        super(generator);
        this.token = token;
    }

    @Override
    boolean isIdle() {
        return response.isDone();
    }

    boolean acceptsCalls() {
        return response.isDone() && !isClosed();
    }

    /** Sends a request. The result is false for status 404, and a failure for other errors. */
    CompletableFuture<Boolean> send(Request request) {
        response = new CompletableFuture<>();
        write(() -> {
            FullHttpRequest message = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1,
                    request.method,
                    request.path,
                    Unpooled.copiedBuffer(request.json, StandardCharsets.UTF_8));
            message.headers()
                    .set("host", "localhost")
                    .set("content-type", "application/json")
                    .setInt("content-length", message.content().readableBytes());
            if (token != null) {
                message.headers().set("authorization", "Bearer " + token);
            }
            var _ = channel().write(message);
        });
        return response;
    }

    @Override
    void addHandlers(ChannelPipeline pipeline) {
        pipeline.addLast(new HttpClientCodec(), new HttpObjectAggregator(MAX_RESPONSE_BYTES), new Responses());
    }

    @Override
    void onClosed(StoreException cause) {
        response.completeExceptionally(cause);
    }

    private final class Responses extends SimpleChannelInboundHandler<FullHttpResponse> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse message) {
            int status = message.status().code();
            if (status < 300 || status == 404) {
                response.complete(status != 404);
            } else {
                ErrorCode code = status == 429
                        ? ErrorCode.OVERLOADED
                        : status >= 500 ? ErrorCode.NOT_READY : ErrorCode.INVALID_ARGUMENT;
                response.completeExceptionally(new StoreException(
                        code,
                        "HTTP " + status + ": "
                                + message.content()
                                        .toString(StandardCharsets.UTF_8)
                                        .strip()));
            }
        }
    }
}
