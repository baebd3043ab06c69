package dev.store.cli.certificates;

import dev.store.api.tls.PemText;
import dev.store.cli.command.ExitCode;
import dev.store.cli.command.LocalFailure;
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
public final class CertificateFolder {
    private static final String CA = "ca";

    private final Path folder;
    private final boolean force;

    /**
     * Opens a directory.
     *
     * @param force whether existing files may be overwritten
     */
    public CertificateFolder(Path folder, boolean force) {
        this.folder = folder;
        this.force = force;
    }

    /** Returns the certificate file for this name. */
    public Path certificate(String name) {
        return folder.resolve(name + ".pem");
    }

    /** Returns the private key file for this name. */
    public Path key(String name) {
        return folder.resolve(name + "-key.pem");
    }

    /** Returns the file of the CA certificate, which all nodes and clients need. */
    public Path authority() {
        return certificate(CA);
    }

    /** Creates the CA. */
    public void makeAuthority(String subject) throws IOException {
        Files.createDirectories(folder);
        KeyPair pair = Issuer.newKey();
        write(CA, pair.getPrivate(), new Issuer(null, pair.getPrivate()).authority(subject, pair.getPublic()));
    }

    /**
     * Issues a node certificate, which also identifies the node to other members.
     *
     * @param hosts the host names and IP addresses at which the node is reached
     */
    public void makeNode(String name, List<String> hosts) throws IOException {
        Set<String> names = new LinkedHashSet<>();
        names.add(name + ".member.store");
        names.addAll(hosts);
        names.addAll(List.of("localhost", "127.0.0.1", "::1"));
        make(name, own -> issuer().node(name, new ArrayList<>(names), own));
    }

    /**
     * Issues a service certificate, for both server and client use. Members do not accept it as a member certificate.
     *
     * @param hosts the host names and IP addresses at which the service is reached
     */
    void makeService(String name, List<String> hosts) throws IOException {
        Set<String> names = new LinkedHashSet<>();
        names.add(name);
        names.addAll(hosts);
        make(name, own -> issuer().node(name, new ArrayList<>(names), own));
    }

    /** Issues a client certificate for a user. */
    void makeClient(String user) throws IOException {
        make(user, own -> issuer().client(user, own));
    }

    private void make(String name, Function<PublicKey, X509Certificate> signing) throws IOException {
        if (name.equals(CA)) {
            throw new IllegalArgumentException(
                    "NAME: \"ca\" (expected: another name; this one is reserved for the CA)");
        }
        KeyPair pair = Issuer.newKey();
        write(name, pair.getPrivate(), signing.apply(pair.getPublic()));
    }

    private void write(String name, PrivateKey key, X509Certificate certificate) throws IOException {
        Pem.requireNew(key(name), force);
        Pem.requireNew(certificate(name), force);
        Pem.writeSecret(key(name), Pem.block("PRIVATE KEY", key.getEncoded()));
        Pem.write(certificate(name), text(certificate));
    }

    /** Renews a certificate for its original validity period. The key is kept, so certificate and key always match. */
    X509Certificate renew(Path file) throws IOException {
        List<X509Certificate> chain = PemText.certificates(file);
        X509Certificate old = chain.get(0);
        X509Certificate renewed;
        Path own = Path.of(file.toString().replaceFirst("\\.pem$", "-key.pem"));
        if (old.getIssuerX500Principal().equals(old.getSubjectX500Principal())) {
            renewed = new Issuer(null, PemText.key(own, old)).renew(old);
        } else {
            X509Certificate authority = PemText.certificates(authority()).get(0);
            if (!old.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
                throw new IllegalArgumentException(file + ": signed by " + old.getIssuerX500Principal() + " (expected: "
                        + authority.getSubjectX500Principal() + ", the CA " + authority() + ")");
            }
            renewed = issuer().renew(old);
        }
        Pem.write(file, text(renewed));
        // grpc-java reloads a certificate only if the key file and the CA file have changed as well.
        for (Path beside : List.of(own, authority())) {
            if (Files.exists(beside)) {
                Files.setLastModifiedTime(beside, FileTime.from(Instant.now()));
            }
        }
        return renewed;
    }

    private Issuer issuer() {
        if (!Files.exists(authority())) {
            throw new LocalFailure(
                    "NO_AUTHORITY",
                    "there is no CA in " + folder.toAbsolutePath().normalize(),
                    "Create one with `store cert ca`, or specify its directory with --dir.",
                    ExitCode.NO);
        }
        X509Certificate authority = PemText.certificates(authority()).get(0);
        return new Issuer(authority, PemText.key(key(CA), authority));
    }

    private static String text(X509Certificate certificate) {
        try {
            return Pem.block("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot encode a certificate that was just signed", e);
        }
    }
}
