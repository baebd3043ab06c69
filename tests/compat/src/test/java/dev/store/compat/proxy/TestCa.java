package dev.store.compat.proxy;

import dev.store.harness.HarnessException;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNamesBuilder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A CA that writes certificates in the layout of {@code store cert}, without the cost of starting that command. */
public final class TestCa {
    private final X509Bundle ca;

    /** Creates a CA, and writes its certificate to a file. */
    public TestCa(Path file) {
        try {
            ca = new CertificateBuilder()
                    .ecp256()
                    .subject("CN=test CA")
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
            replace(file, ca.getCertificatePEM());
        } catch (Exception e) {
            throw new HarnessException("cannot create a CA", e);
        }
    }

    /** Writes {@code NAME.pem} and {@code NAME-key.pem} with a new key, for the hosts and for 127.0.0.1. */
    public X509Bundle issue(Path directory, String name, String... hosts) {
        try {
            // The builder's own method for names refuses wildcards.
            GeneralNamesBuilder names = new GeneralNamesBuilder();
            for (String host : hosts) {
                names.addName(new GeneralName(GeneralName.dNSName, host));
            }
            names.addName(new GeneralName(GeneralName.iPAddress, "127.0.0.1"));
            X509Bundle issued = new CertificateBuilder()
                    .ecp256()
                    .subject("CN=" + name)
                    .addExtensionOctetString(
                            Extension.subjectAlternativeName.getId(),
                            false,
                            names.build().getEncoded())
                    .buildIssuedBy(ca);
            replace(directory.resolve(name + "-key.pem"), issued.getPrivateKeyPEM());
            replace(directory.resolve(name + ".pem"), issued.getCertificatePEM());
            return issued;
        } catch (Exception e) {
            throw new HarnessException("cannot issue the certificate " + name, e);
        }
    }

    /** Writes a revocation list with these certificates, as DER. */
    void revoke(Path file, X509Bundle... certificates) {
        revoke(file, Instant.now().plus(Duration.ofDays(30)), certificates);
    }

    void revoke(Path file, Instant nextUpdate, X509Bundle... certificates) {
        Date issued = Date.from(Instant.now().minus(Duration.ofHours(1)));
        X509v2CRLBuilder list = new X509v2CRLBuilder(
                        X500Name.getInstance(
                                ca.getCertificate().getSubjectX500Principal().getEncoded()),
                        issued)
                .setNextUpdate(Date.from(nextUpdate));
        for (X509Bundle certificate : certificates) {
            list.addCRLEntry(certificate.getCertificate().getSerialNumber(), issued, 0);
        }
        try {
            byte[] encoded = list.build(new JcaContentSignerBuilder("SHA256withECDSA")
                            .build(ca.getKeyPair().getPrivate()))
                    .getEncoded();
            Files.move(Files.write(Path.of(file + ".new"), encoded), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | OperatorCreationException e) {
            throw new HarnessException("cannot write " + file, e);
        }
    }

    /** A TLS context that trusts this CA, and presents a certificate if one is given. */
    public SSLContext context(@Nullable X509Bundle own) throws GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                own == null ? null : own.toKeyManagerFactory().getKeyManagers(),
                ca.toTrustManagerFactory().getTrustManagers(),
                null);
        return tls;
    }

    /** Replaces a file atomically, because a node may read it at any time. */
    static void replace(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.move(Files.writeString(Path.of(file + ".new"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
