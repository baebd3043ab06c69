package dev.store.e2e.clients;

import dev.store.harness.HarnessException;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** The CA of a {@link Testbed}, and the files that it issues. Thread-safe. */
final class Certificates {
    /** The lifetime of the drivers' certificate. */
    static final Duration LIFE = Duration.ofSeconds(24);

    private final Path directory;
    private X509Bundle ca;
    private int generation;

    Certificates(Path directory) {
        this.directory = directory;
        ca = newCa();
        trust(ca);
        issueFrom(ca);
    }

    Map<String, String> nodeSettings() {
        return Map.of(
                "tls.mode", "require",
                "tls.certificate", file("node.pem").toString(),
                "tls.key", file("node-key.pem").toString(),
                "tls.authorities", file("ca.pem").toString());
    }

    Map<String, String> driverEnvironment() {
        return Map.of(
                "STORE_CA", file("ca.pem").toString(),
                "STORE_SERVER_NAME", "localhost",
                "STORE_CERT", file("driver.pem").toString(),
                "STORE_KEY", file("driver-key.pem").toString());
    }

    synchronized X509Bundle ca() {
        return ca;
    }

    /** Creates a CA that nothing trusts yet. */
    synchronized X509Bundle newCa() {
        generation++;
        try {
            return new CertificateBuilder()
                    .ecp256()
                    .subject("CN=CA " + generation)
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
        } catch (Exception e) {
            throw new HarnessException("cannot create a CA", e);
        }
    }

    /** Makes the nodes and the drivers trust exactly these CAs. */
    void trust(X509Bundle... authorities) {
        writeBundle("ca.pem", authorities);
    }

    /** Replaces the certificates of the nodes and the drivers. Later renewals use this CA too. */
    synchronized void issueFrom(X509Bundle issuer) {
        ca = issuer;
        CertificateBuilder node = new CertificateBuilder().subject("CN=node").addSanDnsName("localhost");
        for (int i = 1; i <= 3; i++) {
            node.addSanDnsName("n" + i + ".member.store");
        }
        issue("node", node, issuer);
        renew();
    }

    /** Replaces the drivers' key and certificate, one after the other. */
    synchronized void renew() {
        issue("driver", user().notAfter(Instant.now().plus(LIFE)), ca);
    }

    /** Writes {@code NAME.pem} and {@code NAME-key.pem} for the drivers' user. */
    void issueForUser(String name, X509Bundle issuer) {
        issue(name, user(), issuer);
    }

    private static CertificateBuilder user() {
        return new CertificateBuilder().subject("CN=" + Testbed.USER);
    }

    private void issue(String name, CertificateBuilder template, X509Bundle issuer) {
        try {
            X509Bundle issued = template.ecp256().buildIssuedBy(issuer);
            write(name + "-key.pem", issued.getPrivateKeyPEM());
            write(name + ".pem", issued.getCertificatePEM());
        } catch (Exception e) {
            throw new HarnessException("cannot issue the certificate " + name, e);
        }
    }

    Path writeBundle(String name, X509Bundle... authorities) {
        StringBuilder text = new StringBuilder();
        for (X509Bundle authority : authorities) {
            text.append(authority.getCertificatePEM());
        }
        return write(name, text.toString());
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    private Path write(String name, String text) {
        try {
            return Files.move(Files.writeString(file(name + ".new"), text), file(name), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
