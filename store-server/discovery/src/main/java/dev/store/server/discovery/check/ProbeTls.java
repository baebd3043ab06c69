package dev.store.server.discovery.check;

import dev.store.server.discovery.request.ActiveCheck;
import io.grpc.netty.GrpcSslContexts;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedTrustManager;

/** TLS for active checks. Certificates are verified against the trust store of the JVM, unless a check turns that off. */
final class ProbeTls {
    private record Kind(boolean skipVerify, boolean grpc) {}

    /** Created on first use, because loading the trust store is slow and most clusters never need it. */
    private final Map<Kind, SslContext> contexts = new ConcurrentHashMap<>();

    /** The name that the certificate must have. */
    static String serverName(ActiveCheck check) {
        String given = check.tls().getServerName();
        return given.isEmpty() ? check.instance().getAddress() : given;
    }

    SslHandler handler(ActiveCheck check, Channel channel, int port) {
        SslHandler handler = context(check).newHandler(channel.alloc(), serverName(check), port);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(check.tls().getSkipVerify() ? "" : "HTTPS");
        handler.engine().setSSLParameters(parameters);
        handler.setHandshakeTimeoutMillis(check.timeoutMs());
        return handler;
    }

    SslContext context(ActiveCheck check) {
        return contexts.computeIfAbsent(
                new Kind(check.tls().getSkipVerify(), check.check().hasGrpc()), ProbeTls::create);
    }

    private static SslContext create(Kind kind) {
        // Netty would prefer BoringSSL, which rejects some key types and costs memory.
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (kind.grpc) {
            GrpcSslContexts.configure(builder, SslProvider.JDK);
        }
        if (kind.skipVerify) {
            builder.trustManager(new AnyCertificate());
        }
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot set up TLS for checks: " + e.getMessage(), e);
        }
    }

    /** Netty's own permissive trust manager gets wrapped by the JDK, which then still verifies the host name for gRPC. */
    private static final class AnyCertificate extends X509ExtendedTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("a check accepts no clients");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
