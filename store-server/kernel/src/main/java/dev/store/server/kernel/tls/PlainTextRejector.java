package dev.store.server.kernel.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Rejects a plain-text connection, and tells the client in its own protocol that TLS is required. No input is passed
 * on.
 */
final class PlainTextRejector extends ChannelInboundHandlerAdapter {
    private static final String REASON = "this port takes only connections with TLS (tls.mode: require)";
    private static final String HTTP_1 = "HTTP/1.1 400 Bad Request\r\ncontent-type: text/plain; charset=utf-8\r\n"
            + "connection: close\r\ncontent-length: " + (REASON.length() + 1) + "\r\n\r\n" + REASON + "\n";
    private static final int SETTINGS = 4;
    private static final int GO_AWAY = 7;

    private boolean responded;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (!responded && message instanceof ByteBuf bytes && bytes.isReadable()) {
                responded = true;
                context.writeAndFlush(reason(bytes)).addListener(sent -> closeSoon(context));
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    /**
     * Closes after a delay. Data that the client is still sending would trigger a TCP reset, which can overtake the
     * error message.
     */
    private static void closeSoon(ChannelHandlerContext context) {
        var _ = context.executor()
                .schedule(
                        () -> {
                            var _ = context.close();
                        },
                        1,
                        TimeUnit.SECONDS);
    }

    private static ByteBuf reason(ByteBuf bytes) {
        String start = bytes.toString(StandardCharsets.ISO_8859_1);
        if (start.startsWith("PRI ")) {
            return http2();
        }
        boolean http1 = start.charAt(0) >= 'A' && start.charAt(0) <= 'Z';
        return http1 ? Unpooled.copiedBuffer(HTTP_1, StandardCharsets.US_ASCII) : Unpooled.EMPTY_BUFFER;
    }

    /**
     * A SETTINGS frame (RFC 9113, 3.4) followed by a GOAWAY frame with the reason (6.8). The GOAWAY declares all
     * streams as processed, because gRPC clients retry unprocessed calls without limit.
     */
    private static ByteBuf http2() {
        return Unpooled.buffer()
                .writeMedium(0)
                .writeByte(SETTINGS)
                .writeByte(0)
                .writeInt(0)
                .writeMedium(2 * Integer.BYTES + REASON.length())
                .writeByte(GO_AWAY)
                .writeByte(0)
                .writeInt(0)
                .writeInt(Integer.MAX_VALUE)
                .writeInt((int) Http2Error.INADEQUATE_SECURITY.code())
                .writeBytes(REASON.getBytes(StandardCharsets.US_ASCII));
    }
}
