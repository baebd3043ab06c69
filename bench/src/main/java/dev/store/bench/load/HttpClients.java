package dev.store.bench.load;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A pool of HTTP/1.1 connections, each with at most one request in flight. */
public final class HttpClients implements AutoCloseable {
    private static final int MAX_RESPONSE_BYTES = 256 << 20;

    /** Decoding a long list would cost the generator more than it costs the server to send it. */
    private static final int MAX_DECODED_BYTES = 64 << 10;

    private final MultiThreadIoEventLoopGroup eventLoops;
    private final List<Connection> connections = new ArrayList<>();

    /** A response. {@code index} is its {@code X-Consul-Index} header, or 0 if it has none. The body is only the start of a long one. */
    public record Response(int status, long index, String body, int bytes) {}

    /** Opens {@code count} connections, assigned to the {@code host:port} endpoints round-robin. */
    public HttpClients(List<String> endpoints, int count, int threads) {
        eventLoops = new MultiThreadIoEventLoopGroup(threads, NioIoHandler.newFactory());
        for (int i = 0; i < count; i++) {
            connections.add(connect(endpoints.get(i % endpoints.size())));
        }
    }

    private Connection connect(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        ResponseHandler responses = new ResponseHandler();
        Channel channel = new Bootstrap()
                .group(eventLoops)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        opened.pipeline()
                                .addLast(
                                        new HttpClientCodec(), new HttpObjectAggregator(MAX_RESPONSE_BYTES), responses);
                    }
                })
                .connect(endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)))
                .syncUninterruptibly()
                .channel();
        return new Connection(endpoint, channel, responses);
    }

    /** Sends a request. The client must not have another one in flight. */
    public CompletableFuture<Response> send(int client, String method, String path, String body) {
        return send(client, method, path, body, Map.of());
    }

    /** Like the other overload, with more headers. */
    public CompletableFuture<Response> send(
            int client, String method, String path, String body, Map<String, String> headers) {
        Connection connection = connections.get(client);
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), path, Unpooled.wrappedBuffer(bytes));
        request.headers()
                .set(HttpHeaderNames.HOST, connection.endpoint)
                .set(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
        headers.forEach(request.headers()::set);
        CompletableFuture<Response> response = connection.responses.expect();
        connection.channel.writeAndFlush(request).addListener(sent -> {
            if (!sent.isSuccess()) {
                response.completeExceptionally(sent.cause());
            }
        });
        return response;
    }

    @Override
    public void close() {
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }

    private record Connection(String endpoint, Channel channel, ResponseHandler responses) {}

    /** Completes the future of a connection's pending request with its response. */
    private static final class ResponseHandler extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final AtomicReference<@Nullable CompletableFuture<Response>> waiting = new AtomicReference<>();

        CompletableFuture<Response> expect() {
            CompletableFuture<Response> response = new CompletableFuture<>();
            waiting.set(response);
            return response;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            CompletableFuture<Response> reply = waiting.getAndSet(null);
            if (reply != null) {
                reply.complete(new Response(
                        response.status().code(),
                        Long.parseLong(response.headers().get("X-Consul-Index", "0")),
                        response.content()
                                .toString(
                                        0,
                                        Math.min(
                                                MAX_DECODED_BYTES,
                                                response.content().readableBytes()),
                                        StandardCharsets.UTF_8),
                        response.content().readableBytes()));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            CompletableFuture<Response> response = waiting.getAndSet(null);
            if (response != null) {
                response.completeExceptionally(new IOException("the connection was closed"));
            }
        }
    }
}
