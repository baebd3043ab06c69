package dev.store.server.kernel.auth;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.tls.NodeTls;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Requires a member certificate for peer calls over TLS. */
public final class MemberCertificateCheck extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<Boolean> MEMBER = Attributes.Key.create("store-member");

    private final Function<Attributes, @Nullable Channel> connections;
    private final NodeTls tls;

    /** @param connections finds a connection by its transport's attributes */
    public MemberCertificateCheck(Function<Attributes, @Nullable Channel> connections, NodeTls tls) {
        this.connections = connections;
        this.tls = tls;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        Channel connection = connections.apply(transport);
        return connection == null
                ? transport
                : transport.toBuilder().set(MEMBER, isMember(connection)).build();
    }

    private boolean isMember(Channel connection) {
        SslHandler encryption = connection.pipeline().get(SslHandler.class);
        if (encryption == null) {
            // A member that has not been switched to TLS yet. It is accepted as long as the TLS mode allows plain text.
            return tls.acceptsPlaintext();
        }
        return tls.isMember(encryption.engine().getSession());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!Boolean.TRUE.equals(call.getAttributes().get(MEMBER))) {
            throw new StoreException(
                    ErrorCode.UNREACHABLE,
                    "the caller's certificate is not a member certificate (expected: a certificate with"
                            + " a DNS name that matches tls.member-name)");
        }
        return next.startCall(call, headers);
    }
}
