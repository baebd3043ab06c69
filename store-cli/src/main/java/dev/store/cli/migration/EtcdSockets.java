package dev.store.cli.migration;

import dev.store.api.tls.TlsFiles;
import io.grpc.okhttp.OkHttpChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Objects;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the sockets of a channel to etcd, whose input passes a {@link StreamLimitFilter} after any decryption. As a plain
 * factory, it connects without TLS. As a TLS factory, it wraps a connected socket.
 */
final class EtcdSockets extends SSLSocketFactory {
    private final @Nullable TlsFiles tls;

    private EtcdSockets(@Nullable TlsFiles tls) {
        this.tls = tls;
    }

    static OkHttpChannelBuilder install(OkHttpChannelBuilder builder, @Nullable TlsFiles tls) {
        EtcdSockets sockets = new EtcdSockets(tls);
        return tls == null ? builder.usePlaintext().socketFactory(sockets) : builder.sslSocketFactory(sockets);
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose) throws IOException {
        SSLSocketFactory secure = Objects.requireNonNull(tls).context().getSocketFactory();
        return new FilteredTlsSocket((SSLSocket) secure.createSocket(plain, host, port, autoClose));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, @Nullable InetAddress localHost, int localPort)
            throws IOException {
        return new Socket(host, port, localHost, localPort) {
            private final InputStream input = new StreamLimitFilter(super.getInputStream());

            @Override
            public InputStream getInputStream() {
                return input;
            }
        };
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return createSocket(host, port, null, 0);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket(InetAddress.getByName(host), port, localHost, localPort);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket(InetAddress.getByName(host), port);
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return new String[0];
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return new String[0];
    }
}
