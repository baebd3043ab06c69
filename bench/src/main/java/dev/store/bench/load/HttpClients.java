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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A pool of HTTP/1.1 connections, each with at most one request in flight. */
public final class HttpClients implements AutoCloseable {
    private static final int MAX_ANSWER_BYTES = 4 << 20;

    private final MultiThreadIoEventLoopGroup eventLoops;
    private final List<Connection> connections = new ArrayList<>();

    /** A response. {@code index} is its {@code X-Consul-Index} header, or 0 if it has none. */
    public record Answer(int status, long index, String body) {}

    /** Opens {@code count} connections, assigned to the {@code host:port} endpoints round-robin. */
    public HttpClients(List<String> endpoints, int count, int threads) {
        eventLoops = new MultiThreadIoEventLoopGroup(threads, NioIoHandler.newFactory());
        for (int i = 0; i < count; i++) {
            connections.add(connect(endpoints.get(i % endpoints.size())));
        }
    }

    private Connection connect(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        Answers answers = new Answers();
        Channel channel = new Bootstrap()
                .group(eventLoops)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        opened.pipeline()
                                .addLast(new HttpClientCodec(), new HttpObjectAggregator(MAX_ANSWER_BYTES), answers);
                    }
                })
                .connect(endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)))
                .syncUninterruptibly()
                .channel();
        return new Connection(endpoint, channel, answers);
    }

    /** Sends a request. The client must not have another one in flight. */
    public CompletableFuture<Answer> ask(int client, String method, String path, String body) {
        Connection connection = connections.get(client);
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), path, Unpooled.wrappedBuffer(bytes));
        request.headers()
                .set(HttpHeaderNames.HOST, connection.endpoint)
                .set(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
        CompletableFuture<Answer> answer = connection.answers.expect();
        connection.channel.writeAndFlush(request).addListener(sent -> {
            if (!sent.isSuccess()) {
                answer.completeExceptionally(sent.cause());
            }
        });
        return answer;
    }

    /** Returns an operation that sends a GET request for a path. */
    public Operation get(String path) {
        return (client, done) -> {
            var unused = ask(client, "GET", path, "").whenComplete((answer, failure) -> {
                if (failure == null && answer.status() == 200) {
                    done.succeeded();
                } else {
                    done.failed(failure == null ? "HTTP " + answer.status() : "CONNECTION LOST");
                }
            });
        };
    }

    @Override
    public void close() {
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }

    private record Connection(String endpoint, Channel channel, Answers answers) {}

    /** Completes the future of a connection's pending request with its response. */
    private static final class Answers extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final AtomicReference<@Nullable CompletableFuture<Answer>> waiting = new AtomicReference<>();

        CompletableFuture<Answer> expect() {
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            waiting.set(answer);
            return answer;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            CompletableFuture<Answer> answer = waiting.getAndSet(null);
            if (answer != null) {
                answer.complete(new Answer(
                        response.status().code(),
                        Long.parseLong(response.headers().get("X-Consul-Index", "0")),
                        response.content().toString(StandardCharsets.UTF_8)));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            CompletableFuture<Answer> answer = waiting.getAndSet(null);
            if (answer != null) {
                answer.completeExceptionally(new IOException("the connection was closed"));
            }
        }
    }
}
