package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.MemberTls;
import java.util.List;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to Ratis' connections, which use Ratis' relocated Netty. During a rolling switch to TLS, the port accepts
 * both TLS and plaintext, and tells them apart by the first bytes. gRPC is set up only after that, because it would
 * otherwise send its preface first.
 */
public final class PeerEncryption implements ProtocolNegotiator {
    /**
     * A resumed session skips the certificate check, so sessions expire quickly. That costs nothing, because
     * connections are few and long-lived.
     */
    private static final int SESSION_SECONDS = 1;

    /** The size of a TLS record header (RFC 8446, 5.1). */
    private static final int RECORD_HEADER_BYTES = 5;

    private final MemberTls tls;
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private volatile Encrypted encrypted;

    /**
     * The server side of TLS for one set of certificates.
     *
     * @param generation the generation of those certificates
     */
    private record Encrypted(long generation, SslContext context, ProtocolNegotiator negotiator) {}

    public PeerEncryption(MemberTls tls) {
        this.tls = tls;
        this.encrypted = encrypted(tls.generation());
    }

    private Encrypted encrypted(long generation) {
        SslContext context =
                context(SslContextBuilder.forServer(tls.keyManager()).clientAuth(ClientAuth.REQUIRE));
        return new Encrypted(generation, context, InternalProtocolNegotiators.serverTls(context));
    }

    private Encrypted now() {
        long generation = tls.generation();
        Encrypted current = encrypted;
        if (current.generation != generation) {
            current = encrypted(generation);
            encrypted = current;
        }
        return current;
    }

    /** Whether other members may connect without TLS. */
    boolean acceptsPlaintext() {
        return tls.acceptsPlaintext();
    }

    /** Adds the server side of TLS to a connection that is not gRPC's, with the same checks. */
    void addTlsAfter(ChannelHandlerContext handler) {
        handler.pipeline().addAfter(handler.name(), null, now().context.newHandler(handler.alloc()));
        watch(handler.channel());
    }

    /** The TLS context for outgoing connections; null if they use plaintext. */
    public @Nullable SslContext clientSslContext() {
        return tls.dialsWithTls() ? context(SslContextBuilder.forClient().keyManager(tls.keyManager())) : null;
    }

    private SslContext context(SslContextBuilder builder) {
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK)
                    .trustManager(tls.trustManager())
                    .protocols("TLSv1.3", "TLSv1.2")
                    .sessionTimeout(SESSION_SECONDS)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("this JDK cannot create a TLS context", e);
        }
    }

    @Override
    public AsciiString scheme() {
        return plain.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new FirstBytes(grpc);
    }

    @Override
    public void close() {
        plain.close();
    }

    private final class FirstBytes extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler grpc;

        FirstBytes(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        /** Holds back the event that starts gRPC's negotiation, because it fires before any bytes have arrived. */
        @Override
        @SuppressWarnings("ReferenceEquality")
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event != InternalProtocolNegotiationEvent.getDefault()) {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
            if (bytes.readableBytes() < RECORD_HEADER_BYTES) {
                return;
            }
            boolean speaksTls = SslHandler.isEncrypted(bytes, false);
            if (!speaksTls && !tls.acceptsPlaintext()) {
                bytes.skipBytes(bytes.readableBytes());
                var _ = context.close();
                return;
            }
            context.pipeline().addAfter(context.name(), null, (speaksTls ? now().negotiator : plain).newHandler(grpc));
            context.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
            if (speaksTls) {
                watch(context.channel());
            }
            // Removing this handler passes on the bytes that it has read.
            context.pipeline().remove(this);
        }
    }

    // Error Prone does not recognize the futures of the relocated Netty, which need not be awaited.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void watch(Channel channel) {
        SslHandler handshake = channel.pipeline().get(SslHandler.class);
        MemberTls.Connection connection = tls.onAccepted("raft " + channel.remoteAddress(), () -> {
            // Bypass gRPC's handlers, which would first wait for the calls to finish.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            var _ = first == null ? channel.close() : first.close();
        });
        handshake.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                connection.established(handshake.engine().getSession());
            } else {
                connection.refused(done.cause());
            }
        });
        channel.closeFuture().addListener(closed -> connection.closed());
    }
}
