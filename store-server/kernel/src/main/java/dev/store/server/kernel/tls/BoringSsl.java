package dev.store.server.kernel.tls;

import io.netty.handler.ssl.OpenSsl;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a node can use BoringSSL. The first check loads the native library, and so does every TLS context of Netty that does not
 * name the JDK as its provider.
 */
final class BoringSsl {
    /** BoringSSL accepts only these curves and RSA from a peer, and Netty has no option to add others. */
    private static final Set<Integer> CURVE_BITS = Set.of(256, 384);

    private BoringSsl() {}

    /** Why a node with this key cannot use BoringSSL; null if it can. */
    static @Nullable String obstacle(PublicKey key) {
        if (!supports(key)) {
            return "tls.key has another type (expected: RSA, or ECDSA with P-256 or P-384)";
        }
        Throwable cause = OpenSsl.unavailabilityCause();
        return cause == null
                ? null
                : "its native library cannot be loaded: " + cause.getMessage()
                        + " (expected: Linux with glibc, and a data directory that allows execution)";
    }

    private static boolean supports(PublicKey key) {
        return key instanceof ECPublicKey ec
                ? CURVE_BITS.contains(ec.getParams().getCurve().getField().getFieldSize())
                : key.getAlgorithm().equals("RSA");
    }
}
