package dev.store.server.testing;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority for tests, which writes ordinary PEM files. */
public final class TestCa {
    private final Path directory;
    private final X509Bundle ca;

    /**
     * @param directory the directory for its files; the CA certificate is {@code NAME.crt}
     */
    public TestCa(Path directory, String name) {
        this.directory = directory;
        this.ca = built(() -> new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .notAfter(inDays(90))
                .setIsCertificateAuthority(true)
                .setKeyUsage(true, KeyUsage.keyCertSign, KeyUsage.cRLSign)
                .buildSelfSigned());
        write(name + ".crt", ca.getCertificatePEM());
    }

    private interface Built<T> {
        T build() throws Exception;
    }

    private static <T> T built(Built<T> certificate) {
        try {
            return certificate.build();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }

    public X509Bundle ca() {
        return ca;
    }

    /** Issues a certificate without writing it. */
    public X509Bundle issue(String subject, UnaryOperator<CertificateBuilder> more) {
        return built(() -> more.apply(new CertificateBuilder()
                        .ecp256()
                        .subject(subject)
                        .notAfter(inDays(90))
                        .addExtendedKeyUsageServerAuth()
                        .addExtendedKeyUsageClientAuth())
                .buildIssuedBy(ca));
    }

    /** Writes {@code FILE.crt} and {@code FILE.key} of a certificate with these DNS names. */
    public X509Bundle write(String file, String subject, List<String> names) {
        return write(file, issue(subject, builder -> {
            names.forEach(builder::addSanDnsName);
            return builder.addSanIpAddress("127.0.0.1");
        }));
    }

    /** Writes {@code FILE.crt} and {@code FILE.key}. */
    public X509Bundle write(String file, X509Bundle certificate) {
        write(file + ".crt", certificate.getCertificatePathPEM());
        write(file + ".key", certificate.getPrivateKeyPEM());
        return certificate;
    }

    /** Writes a certificate revocation list. */
    public void revoke(String file, X509Bundle... revoked) {
        revoke(file, Instant.now(), revoked);
    }

    /** Writes a revocation list that is valid from this time until tomorrow. */
    public void revoke(String file, Instant thisUpdate, X509Bundle... revoked) {
        X509v2CRLBuilder list = new X509v2CRLBuilder(
                new X500Name(ca.getCertificate().getSubjectX500Principal().getName()), Date.from(thisUpdate));
        list.setNextUpdate(Date.from(inDays(1)));
        for (X509Bundle certificate : revoked) {
            BigInteger serial = certificate.getCertificate().getSerialNumber();
            list.addCRLEntry(serial, Date.from(Instant.now()), 0);
        }
        replace(
                directory.resolve(file),
                built(() -> list.build(new JcaContentSignerBuilder("SHA256withECDSA")
                                .build(ca.getKeyPair().getPrivate()))
                        .getEncoded()));
    }

    /** Settings of nodes n1 to n3 that all have the certificate {@code FILE}. */
    public Map<String, String> settings(String file, String mode) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("tls.mode", mode);
        settings.put("tls.certificate", directory.resolve(file + ".crt").toString());
        settings.put("tls.key", directory.resolve(file + ".key").toString());
        settings.put("tls.authorities", directory.resolve("ca.crt").toString());
        return settings;
    }

    private void write(String file, String text) {
        replace(directory.resolve(file), text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Replaces a file atomically, because a node may read it at any time. */
    private static void replace(Path file, byte[] bytes) {
        try {
            Path next = file.resolveSibling(file.getFileName() + ".next");
            Files.write(next, bytes);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
