package dev.store.api.client;

import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** A test CA in a directory, which issues certificate files. */
final class TestCa {
    private final Path directory;
    private final X509Bundle authority;
    final Path ca;

    TestCa(Path directory, String name) throws Exception {
        this.directory = directory;
        this.authority = new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        this.ca = write(name + "-ca.pem", authority.getCertificatePEM());
    }

    /** Issues a certificate for this subject and host. */
    X509Bundle issue(String subject, String host) throws Exception {
        return builder(subject, host).buildIssuedBy(authority);
    }

    X509Bundle expired(String subject) throws Exception {
        return builder(subject, "localhost")
                .notBefore(Instant.now().minus(Duration.ofDays(9)))
                .notAfter(Instant.now().minus(Duration.ofDays(1)))
                .buildIssuedBy(authority);
    }

    private static CertificateBuilder builder(String subject, String host) {
        return new CertificateBuilder().ecp256().subject("CN=" + subject).addSanDnsName(host);
    }

    Path write(String file, String text) throws IOException {
        return Files.writeString(directory.resolve(file), text);
    }

    Path certificate(X509Bundle issued, String name) throws IOException {
        return write(name + ".pem", issued.getCertificatePathPEM());
    }

    Path key(X509Bundle issued, String name) throws IOException {
        return write(name + "-key.pem", issued.getPrivateKeyPEM());
    }

    /** Server credentials with this certificate, which verify client certificates against this CA. */
    ServerCredentials server(X509Bundle issued, TlsServerCredentials.ClientAuth clients) throws IOException {
        return TlsServerCredentials.newBuilder()
                .keyManager(stream(issued.getCertificatePathPEM()), stream(issued.getPrivateKeyPEM()))
                .trustManager(stream(authority.getCertificatePEM()))
                .clientAuth(clients)
                .build();
    }

    private static ByteArrayInputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
    }
}
