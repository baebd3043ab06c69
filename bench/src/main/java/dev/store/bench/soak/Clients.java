package dev.store.bench.soak;

import dev.store.api.client.StoreClient;
import dev.store.bench.cluster.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** The Java, HTTP and DNS clients that the activities share. An operation's number selects its node. */
final class Clients implements AutoCloseable {
    static final int NODES = 3;
    static final int TIMEOUT_MILLIS = 15_000;
    static final Duration TIMEOUT = Duration.ofMillis(TIMEOUT_MILLIS);

    private final LocalCluster cluster;
    private final SSLSocketFactory sockets;
    private final StoreClient store;

    Clients(LocalCluster cluster) throws IOException, GeneralSecurityException {
        this.cluster = cluster;
        sockets = newSocketFactory();
        store = connect(token());
    }

    static int node(long number) {
        return (int) (number % NODES);
    }

    LocalCluster cluster() {
        return cluster;
    }

    /** Returns the Java client that lasts for the whole run. */
    StoreClient store() {
        return store;
    }

    String token() {
        return Objects.requireNonNull(cluster.administrator().token());
    }

    Path caBundle() {
        return Objects.requireNonNull(cluster.administrator().caBundle()).toPath();
    }

    StoreClient connect(String token) {
        return StoreClient.builder()
                .endpoints(cluster.endpoints())
                .authorities(caBundle())
                .token(token)
                .timeout(TIMEOUT)
                .build();
    }

    /** A response's status, body and {@code X-Consul-Index}. */
    record Response(int status, String body, long index) {
        /** Returns the body, or throws if the request has failed. */
        String ok() throws IOException {
            if (status / 100 != 2) {
                throw new IOException("HTTP " + status + ": " + body.strip());
            }
            return body;
        }

        void okOrAbsent() throws IOException {
            if (status != 404) {
                ok();
            }
        }
    }

    Response get(long number, String path) throws IOException {
        return http(number, "GET", path, "");
    }

    /** Sends a request. Every tenth operation closes its connections, so that connections come and go too. */
    Response http(long number, String method, String path, String body) throws IOException {
        HttpsURLConnection connection =
                (HttpsURLConnection) uri(number, path).toURL().openConnection(java.net.Proxy.NO_PROXY);
        connection.setSSLSocketFactory(sockets);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setRequestMethod(method);
        connection.setRequestProperty("Authorization", "Bearer " + token());
        connection.setRequestProperty("Accept", "application/json");
        if (number % 10 == 0) {
            connection.setRequestProperty("Connection", "close");
        }
        if (!body.isEmpty()) {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body.getBytes(StandardCharsets.UTF_8));
            }
        }
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String text = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return new Response(status, text, connection.getHeaderFieldLong("X-Consul-Index", 0));
        }
    }

    /** Returns the DNS response for a service's addresses, in the format of dig. Every other operation uses TCP. */
    String dns(long number, String service) throws IOException {
        SimpleResolver resolver = new SimpleResolver(cluster.dnsAddress(node(number)));
        resolver.setTCP(number % 2 == 0);
        Name name = Name.fromString(service + ".service.store.");
        return resolver.send(Message.newQuery(org.xbill.DNS.Record.newRecord(name, Type.A, DClass.IN)))
                .toString();
    }

    /** Returns whether a node presents the certificate in this file. */
    boolean presents(int node, Path file) {
        URI uri = uri(node, "");
        // A new factory has no TLS session to resume, which would show the old certificate.
        try (SSLSocket socket = (SSLSocket) newSocketFactory().createSocket(uri.getHost(), uri.getPort())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return socket.getSession().getPeerCertificates()[0].equals(certificate(file));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("the TLS handshake with " + uri + " failed", e);
        }
    }

    private URI uri(long number, String path) {
        return URI.create("https://" + cluster.endpoints().get(node(number)) + path);
    }

    private SSLSocketFactory newSocketFactory() throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", certificate(caBundle()));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        // The default cache would look like a leak in this process.
        context.getClientSessionContext().setSessionCacheSize(10);
        return context.getSocketFactory();
    }

    private static Certificate certificate(Path file) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
