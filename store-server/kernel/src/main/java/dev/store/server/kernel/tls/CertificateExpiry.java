package dev.store.server.kernel.tls;

import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Warns of certificates that expire soon and of stale revocation lists: when the files change, and then once a day. */
final class CertificateExpiry {
    static final Duration SOON = Duration.ofDays(30);
    private static final Duration PAUSE = Duration.ofDays(1);

    private final Clock clock;
    private final Consumer<String> warnings;
    private Instant next = Instant.MIN;
    private @Nullable TlsCredentials checked;

    CertificateExpiry(Clock clock, Consumer<String> warnings) {
        this.clock = clock;
        this.warnings = warnings;
    }

    void check(TlsCredentials now) {
        Instant today = clock.instant();
        if (!today.isBefore(next) || !now.equals(checked)) {
            checked = now;
            next = today.plus(PAUSE);
            soon(now).forEach(warnings);
        }
    }

    /** Warnings about certificates that have expired or expire soon, and about stale CRLs. */
    List<String> soon(TlsCredentials now) {
        Instant today = clock.instant();
        Stream<String> certificates = now.all()
                .filter(certificate -> end(certificate).isBefore(today.plus(SOON)))
                .distinct()
                .map(certificate -> warning(certificate, today, files(now, certificate)));
        Stream<String> lists = now.revocations().stream()
                .filter(list -> list.getNextUpdate() != null
                        && list.getNextUpdate().toInstant().isBefore(today))
                .map(list -> "the revocation list of "
                        + TlsCredentials.escaped(list.getIssuerX500Principal().getName())
                        + " is stale: its next update was due at "
                        + list.getNextUpdate().toInstant()
                        + " (expected: a current CRL in the file of tls.revocations; the stale one still applies)");
        return Stream.concat(certificates, lists).toList();
    }

    private static String files(TlsCredentials now, X509Certificate certificate) {
        if (!now.chain().contains(certificate)) {
            return "tls.authorities";
        }
        return now.authorities().certificates().contains(certificate)
                ? "tls.certificate and tls.authorities"
                : "tls.certificate";
    }

    private static String warning(X509Certificate certificate, Instant today, String files) {
        long days = Duration.between(today, end(certificate)).toDays();
        return "certificate of " + TlsCredentials.subject(certificate)
                + (end(certificate).isBefore(today) ? " has expired" : " expires in " + days + " days")
                + ": " + end(certificate) + " (expected: a renewed certificate in the file of " + files + ")";
    }

    /**
     * The earliest future expiry of the certificates that this node needs. A CA that has already expired is ignored, as
     * no longer needed.
     */
    static Instant earliest(TlsCredentials credentials, Instant today) {
        return credentials
                .all()
                .map(CertificateExpiry::end)
                .filter(end -> end.isAfter(today))
                .min(Comparator.naturalOrder())
                .orElseGet(() -> end(credentials.chain().get(0)));
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }
}
