package dev.store.raft.consensus.ratis.transport;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPipeline;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * A protocol negotiator that lets the Raft port accept both gRPC and replication links, which carry AppendEntries
 * messages without gRPC. The first bytes of a connection decide which protocol it uses.
 *
 * <p>The gRPC server treats a link as a connection whose handshake never finishes, and closes it when the port closes.
 * The server's handshake timeout would close links too, so it must be off, and this class applies its own timeout
 * instead.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Error Prone does not recognize the futures of the relocated Netty.
final class LinkNegotiator implements ProtocolNegotiator {
    private static final int HANDSHAKE_SECONDS = 120;
    private static final String FRAMES = "link-frames";
    private static final String RECEIVER = "link-receiver";

    private final @Nullable PeerEncryption encryption;
    private final ProtocolNegotiator grpc;
    private final Supplier<ChannelHandler> receivers;

    /** @param encryption null if this member has no certificates */
    LinkNegotiator(@Nullable PeerEncryption encryption, Supplier<ChannelHandler> receivers) {
        this.encryption = encryption;
        this.grpc = encryption == null ? InternalProtocolNegotiators.serverPlaintext() : encryption;
        this.receivers = receivers;
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        return new PrefaceDecoder(() -> grpc.newHandler(http2));
    }

    @Override
    public void close() {
        grpc.close();
    }

    private static void closeUnlessEstablished(Channel channel) {
        ChannelPipeline pipeline = channel.pipeline();
        if (pipeline.get(GrpcHttp2ConnectionHandler.class) == null && pipeline.get(RECEIVER) == null) {
            channel.close();
        }
    }

    /** Replaces itself with the handlers of gRPC or of a link. */
    final class PrefaceDecoder extends ByteToMessageDecoder {
        private final Supplier<ChannelHandler> grpcHandler;

        PrefaceDecoder(Supplier<ChannelHandler> grpcHandler) {
            this.grpcHandler = grpcHandler;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            Channel channel = context.channel();
            var timeout = channel.eventLoop()
                    .schedule(() -> closeUnlessEstablished(channel), HANDSHAKE_SECONDS, TimeUnit.SECONDS);
            channel.closeFuture().addListener(closed -> timeout.cancel(false));
        }

        /** Holds back the event that starts gRPC's negotiation. */
        @Override
        @SuppressWarnings("ReferenceEquality")
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event != InternalProtocolNegotiationEvent.getDefault()) {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
            if (bytes.getByte(bytes.readerIndex()) != LinkProtocol.PREFACE.charAt(0)) {
                context.pipeline().addAfter(context.name(), null, grpcHandler.get());
                context.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
                context.pipeline().remove(this);
            } else if (bytes.readableBytes() > LinkProtocol.PREFACE.length()) {
                CharSequence preface = bytes.readCharSequence(LinkProtocol.PREFACE.length(), StandardCharsets.US_ASCII);
                byte mode = bytes.readByte();
                if (LinkProtocol.PREFACE.contentEquals(preface) && accepts(mode)) {
                    startLink(context, mode == LinkProtocol.TLS);
                } else {
                    bytes.skipBytes(bytes.readableBytes());
                    context.close();
                }
            }
        }

        private boolean accepts(byte mode) {
            return mode == LinkProtocol.TLS
                    ? encryption != null
                    : mode == LinkProtocol.PLAIN && (encryption == null || encryption.acceptsPlaintext());
        }

        private void startLink(ChannelHandlerContext context, boolean tls) {
            ChannelPipeline pipeline = context.pipeline();
            pipeline.addAfter(context.name(), FRAMES, LinkProtocol.frameDecoder());
            if (tls && encryption != null) {
                encryption.addTlsAfter(context);
            }
            // Last, because it greets the leader as soon as it is added.
            pipeline.addAfter(FRAMES, RECEIVER, receivers.get());
            // Passes on the bytes after the preface.
            pipeline.remove(this);
        }
    }
}
