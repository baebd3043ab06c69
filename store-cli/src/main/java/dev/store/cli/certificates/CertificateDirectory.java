package dev.store.cli.certificates;

import dev.store.api.tls.PemText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** A directory that holds a CA and the certificates that it has issued, each as NAME.pem and NAME-key.pem. */
public final class CertificateDirectory {
    private static final String CA = "ca";

    private final Path directory;
    private final boolean force;

    /**
     * Opens a directory.
     *
     * @param force whether existing files may be overwritten
     */
    public CertificateDirectory(Path directory, boolean force) {
        this.directory = directory;
        this.force = force;
    }

    /** Returns the certificate file for this name. */
    public Path certificate(String name) {
        return directory.resolve(name + ".pem");
    }

    /** Returns the private key file for this name. */
    public Path key(String name) {
        return directory.resolve(name + "-key.pem");
    }

    /** Returns the file of the CA certificate, which all nodes and clients need. */
    public Path caCertificate() {
        return certificate(CA);
    }

    /** Creates the CA. */
    public void createCa(String subject) throws IOException {
        Files.createDirectories(directory);
        KeyPair pair = CertificateIssuer.newKey();
        write(CA, pair.getPrivate(), new CertificateIssuer(null, pair.getPrivate()).ca(subject, pair.getPublic()));
    }

    /**
     * Issues a node certificate, which also identifies the node to other members.
     *
     * @param hosts the host names and IP addresses at which the node is reached
     */
    public void issueNode(String name, List<String> hosts) throws IOException {
        Set<String> names = new LinkedHashSet<>();
        names.add(name + ".member.store");
        names.addAll(hosts);
        names.addAll(List.of("localhost", "127.0.0.1", "::1"));
        issue(name, own -> issuer().node(name, new ArrayList<>(names), own));
    }

    /**
     * Issues a service certificate, for both server and client use. Members do not accept it as a member certificate.
     *
     * @param hosts the host names and IP addresses at which the service is reached
     */
    void issueService(String name, List<String> hosts) throws IOException {
        Set<String> names = new LinkedHashSet<>();
        names.add(name);
        names.addAll(hosts);
        issue(name, own -> issuer().node(name, new ArrayList<>(names), own));
    }

    /** Issues a client certificate for a user. */
    void issueClient(String user) throws IOException {
        issue(user, own -> issuer().client(user, own));
    }

    private void issue(String name, Function<PublicKey, X509Certificate> signing) throws IOException {
        if (name.equals(CA)) {
            throw new IllegalArgumentException(
                    "NAME: \"ca\" (expected: another name; this one is reserved for the CA)");
        }
        KeyPair pair = CertificateIssuer.newKey();
        write(name, pair.getPrivate(), signing.apply(pair.getPublic()));
    }

    private void write(String name, PrivateKey key, X509Certificate certificate) throws IOException {
        PemWriter.requireNew(key(name), force);
        PemWriter.requireNew(certificate(name), force);
        PemWriter.writeSecret(key(name), PemWriter.block("PRIVATE KEY", key.getEncoded()));
        PemWriter.write(certificate(name), text(certificate));
    }

    /** Renews a certificate for its original validity period. The key is kept, so certificate and key always match. */
    X509Certificate renew(Path file) throws IOException {
        List<X509Certificate> chain = PemText.certificates(file);
        X509Certificate old = chain.get(0);
        X509Certificate renewed;
        Path own = Path.of(file.toString().replaceFirst("\\.pem$", "-key.pem"));
        if (old.getIssuerX500Principal().equals(old.getSubjectX500Principal())) {
            renewed = new CertificateIssuer(null, PemText.key(own, old)).renew(old);
        } else {
            X509Certificate caCertificate =
                    PemText.certificates(caCertificate()).get(0);
            if (!old.getIssuerX500Principal().equals(caCertificate.getSubjectX500Principal())) {
                throw new IllegalArgumentException(file + ": signed by " + old.getIssuerX500Principal() + " (expected: "
                        + caCertificate.getSubjectX500Principal() + ", the CA " + caCertificate() + ")");
            }
            renewed = issuer().renew(old);
        }
        PemWriter.write(file, text(renewed));
        // grpc-java reloads a certificate only if the key file and the CA file have changed as well.
        for (Path beside : List.of(own, caCertificate())) {
            if (Files.exists(beside)) {
                Files.setLastModifiedTime(beside, FileTime.from(Instant.now()));
            }
        }
        return renewed;
    }

    private CertificateIssuer issuer() {
        if (!Files.exists(caCertificate())) {
            throw new LocalFailure(
                    "NO_AUTHORITY",
                    "there is no CA in " + directory.toAbsolutePath().normalize(),
                    "Create one with `store cert ca`, or specify its directory with --dir.",
                    ExitCode.NO);
        }
        X509Certificate caCertificate = PemText.certificates(caCertificate()).get(0);
        return new CertificateIssuer(caCertificate, PemText.key(key(CA), caCertificate));
    }

    private static String text(X509Certificate certificate) {
        try {
            return PemWriter.block("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot encode a certificate that was just signed", e);
        }
    }
}
