package dev.store.server.discovery.check;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HttpCheck;
import dev.store.server.discovery.request.InstanceRequests;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One HTTP request of a check. The status decides the result, and the beginning of the body is its output. */
final class HttpProbe {
    private static final int BODY_BYTES = 1_024;
    private static final int HEAD_BYTES = 1 << 20;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    private final String host;
    private final HttpCheck check;
    private final long bodyMs;
    private final CompletableFuture<CheckProber.Result> result;
    private volatile @Nullable Redirect redirect;

    /** A redirect response. */
    record Redirect(int status, String location) {}

    /**
     * @param host the value of the Host header, unless the check sets one
     * @param bodyMs how long to wait for the body once the status is known
     */
    HttpProbe(String host, HttpCheck check, long bodyMs, CompletableFuture<CheckProber.Result> result) {
        this.host = host;
        this.check = check;
        this.bodyMs = bodyMs;
        this.result = result;
    }

    /** The redirect, available once there is a result; null if the response is not a redirect. */
    @Nullable
    Redirect redirect() {
        return redirect;
    }

    private DefaultFullHttpRequest request() {
        byte[] body = check.getBody().getBytes(StandardCharsets.UTF_8);
        HttpMethod method = check.getMethod().isEmpty() ? HttpMethod.GET : HttpMethod.valueOf(check.getMethod());
        DefaultFullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                method,
                check.getPath().isEmpty() ? "/" : check.getPath(),
                Unpooled.wrappedBuffer(body));
        HttpHeaders headers = request.headers();
        // Netty writes one byte for each character.
        check.getHeadersList()
                .forEach(header -> headers.add(
                        header.getName(),
                        header.getValueBytes()
                                .toString(StandardCharsets.ISO_8859_1)
                                .strip()));
        Map.of(
                        HttpHeaderNames.HOST, host,
                        HttpHeaderNames.USER_AGENT, "store-check",
                        HttpHeaderNames.ACCEPT, "text/plain, text/*, */*")
                .forEach((name, value) -> {
                    if (!headers.contains(name)) {
                        headers.set(name, value);
                    }
                });
        // Override the framing headers, so that a check always sends exactly one request.
        headers.remove(HttpHeaderNames.TRANSFER_ENCODING)
                .remove(HttpHeaderNames.CONTENT_LENGTH)
                .set(HttpHeaderNames.CONNECTION, "close");
        if (body.length > 0 || !(method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD))) {
            headers.setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
        }
        return request;
    }

    void install(ChannelPipeline pipeline) {
        // Accept what Go's client does, as in Consul. Netty's stricter defaults protect proxies, which pass a message
        // on.
        HttpDecoderConfig lenient = new HttpDecoderConfig()
                .setStrictLineParsing(false)
                .setUseRfc9112TransferEncoding(false)
                .setAllowDuplicateContentLengths(true)
                .setValidateHeaders(false)
                .setMaxInitialLineLength(HEAD_BYTES)
                .setMaxHeaderSize(HEAD_BYTES);
        pipeline.addLast(new HttpClientCodec(lenient, false, false));
        pipeline.addLast(new Handler());
    }

    private final class Handler extends SimpleChannelInboundHandler<HttpObject> {
        private final StringBuilder body = new StringBuilder();
        private @Nullable HttpResponse response;

        @Override
        public void channelActive(ChannelHandlerContext context) {
            var _ = context.writeAndFlush(request());
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (message instanceof HttpResponse head) {
                if (!head.decoderResult().isSuccess()) {
                    result.complete(CheckProber.Result.critical("the response is not valid HTTP: "
                            + InstanceRequests.quote(
                                    String.valueOf(head.decoderResult().cause().getMessage()))));
                }
                // Skip informational responses such as 100 and 103.
                response = head.status().code() / 100 == 1 ? null : head;
                if (response != null) {
                    var _ = context.executor().schedule(this::finish, bodyMs, TimeUnit.MILLISECONDS);
                }
            }
            if (message instanceof HttpContent content && response != null) {
                int bytes = Math.min(content.content().readableBytes(), BODY_BYTES - body.length());
                body.append(content.content().toString(content.content().readerIndex(), bytes, StandardCharsets.UTF_8));
                if (message instanceof LastHttpContent || body.length() >= BODY_BYTES) {
                    finish();
                }
            }
        }

        private void finish() {
            HttpResponse head = response;
            if (head == null) {
                return;
            }
            int code = head.status().code();
            String location = head.headers().get(HttpHeaderNames.LOCATION);
            if (location != null && REDIRECTS.contains(code)) {
                redirect = new Redirect(code, location);
            }
            String output = "HTTP " + code + (body.isEmpty() ? "" : ": " + body);
            HealthStatus status = code / 100 == 2
                    ? HealthStatus.HEALTH_STATUS_PASSING
                    : code == TOO_MANY_REQUESTS
                            ? HealthStatus.HEALTH_STATUS_WARNING
                            : HealthStatus.HEALTH_STATUS_CRITICAL;
            result.complete(new CheckProber.Result(status, output));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            finish();
            result.complete(CheckProber.Result.critical("the connection was closed without a response"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            result.complete(CheckProber.Result.critical(String.valueOf(failure.getMessage())));
        }
    }
}
