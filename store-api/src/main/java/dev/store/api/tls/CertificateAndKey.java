package dev.store.api.tls;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * A client's certificate chain and private key.
 *
 * @param chain the chain, starting with the client's own certificate
 */
record CertificateAndKey(List<X509Certificate> chain, PrivateKey key) {
    /**
     * Reads both files.
     *
     * @throws IllegalArgumentException if they cannot be read, or the key does not match the certificate
     */
    static CertificateAndKey read(Path certificate, Path key) {
        PemFile certificates = PemFile.read(certificate);
        List<X509Certificate> chain = certificates.certificates();
        // A pipe that holds both can be read only once.
        PemFile keys = key.equals(certificate) ? certificates : PemFile.read(key);
        return new CertificateAndKey(List.copyOf(chain), key(keys, chain.get(0)));
    }

    /** Reads the key in a file, which must match the certificate. */
    static PrivateKey key(Path file, X509Certificate certificate) {
        return key(PemFile.read(file), certificate);
    }

    private static PrivateKey key(PemFile content, X509Certificate certificate) {
        return content.key(
                certificate,
                "the certificate of " + certificate.getSubjectX500Principal().getName());
    }

    /** Checks the certificate's validity period, because a member would reject it without a useful explanation. */
    CertificateAndKey checkTime(Path certificate) {
        X509Certificate own = chain.get(0);
        Instant now = Instant.now();
        Instant from = own.getNotBefore().toInstant();
        Instant until = own.getNotAfter().toInstant();
        if (now.isAfter(until)) {
            throw new IllegalArgumentException(certificate + ": expired at " + until
                    + " (expected: a valid certificate; `store cert renew` renews those of `store cert`)");
        }
        if (now.isBefore(from)) {
            throw new IllegalArgumentException(
                    certificate + ": not valid before " + from + ", and the clock of this machine says " + now);
        }
        return this;
    }

    /** All names from which a member derives the caller's identity. */
    String identity() {
        X509Certificate own = chain.get(0);
        byte[] alternatives = own.getExtensionValue("2.5.29.17");
        return own.getIssuerX500Principal() + "\n" + own.getSubjectX500Principal() + "\n"
                + (alternatives == null ? "" : HexFormat.of().formatHex(alternatives));
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().getName();
    }
}
