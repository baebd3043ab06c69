package dev.store.api.tls;

import dev.store.api.Internal;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/** Reads single PEM files; errors say what was found and what was expected. */
@Internal
public final class PemText {
    private PemText() {}

    /** All certificates of a file, at least one. */
    public static List<X509Certificate> certificates(Path file) {
        return PemFile.read(file).certificates();
    }

    /** The private key in a file, which must be that of the certificate. */
    public static PrivateKey key(Path file, X509Certificate certificate) {
        return CertificateAndKey.key(file, certificate);
    }
}
