package dev.store.api.tls;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * A certificate with those that vouch for it, and its key.
 *
 * @param chain the own certificate first
 */
record OwnIdentity(List<X509Certificate> chain, PrivateKey key) {
    /** @throws IllegalArgumentException if they cannot be read or do not belong together */
    static OwnIdentity read(Path certificate, Path key) {
        PemFile certificates = PemFile.read(certificate);
        List<X509Certificate> chain = certificates.certificates();
        // A pipe that holds both can be read only once.
        PemFile keys = key.equals(certificate) ? certificates : PemFile.read(key);
        return new OwnIdentity(List.copyOf(chain), key(keys, chain.get(0)));
    }

    /** The key in a file, if it is that of the certificate. */
    static PrivateKey key(Path file, X509Certificate certificate) {
        return key(PemFile.read(file), certificate);
    }

    private static PrivateKey key(PemFile content, X509Certificate certificate) {
        return content.key(
                certificate,
                "the certificate of " + certificate.getSubjectX500Principal().getName());
    }

    /** Says what is wrong with the time of the certificate, which a member would only refuse. */
    OwnIdentity checkTime(Path certificate) {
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

    /** Without the key. */
    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().getName();
    }
}
