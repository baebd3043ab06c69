package dev.store.server.node;

import dev.store.api.tls.PemText;
import java.nio.file.Path;
import java.time.Instant;

/** Recognizes a TLS failure that ends when the clock is set. Supervisors do not restart a node after invalid settings. */
final class LateClock {
    private LateClock() {}

    /** Whether a certificate in the PEM file is not valid yet. */
    static boolean precedes(Path chain, Instant now) {
        try {
            return PemText.certificates(chain).stream()
                    .anyMatch(each -> each.getNotBefore().toInstant().isAfter(now));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
