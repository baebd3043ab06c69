package dev.store.api.tls;

import dev.store.api.Internal;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Translates TLS handshake failures of the JDK and Netty into actionable messages. */
@Internal
public final class TlsTrouble {
    private static final int DEEPEST = 8;

    /** The name of the error detail that marks TLS errors. */
    public static final String DETAIL = "tls";

    private TlsTrouble() {}

    /** The error for a plaintext call to a member that requires TLS. */
    public static StoreException plainRefused(String endpoint) {
        return new StoreException(
                ErrorCode.PERMISSION_DENIED,
                endpoint + ": takes only connections with TLS (expected: a client with the CA file of the cluster)",
                Map.of(DETAIL, "required"),
                null);
    }

    /** Explains a connection failure. Returns null if it is not related to TLS. */
    public static @Nullable String explain(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < DEEPEST; depth++) {
            String explained = explain(String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT));
            if (explained != null) {
                return explained;
            }
            cause = cause.getCause();
        }
        return null;
    }

    private static @Nullable String explain(String said) {
        if (said.contains("unable to find valid certification path") || said.contains("path does not chain")) {
            return "its certificate is not signed by a trusted CA (expected: the CA file of the cluster)";
        }
        if (said.contains("no subject alternative")
                || said.contains("no name matching")
                || said.contains("hostname ")) {
            return "its certificate does not match the host name (expected: an endpoint or a server name that"
                    + " is in the certificate)";
        }
        if (said.contains("notafter") || said.contains("validity check failed")) {
            return "its certificate has expired, or the clock of this machine is wrong";
        }
        if (said.contains("not an ssl/tls record") || said.contains("unsupported or unrecognized ssl message")) {
            return "it does not speak TLS (expected: a client without TLS settings)";
        }
        if (said.contains("certificate_required") || said.contains("bad_certificate")) {
            return "it requires a trusted client certificate";
        }
        if (said.contains("unknown_ca")
                || said.contains("certificate_unknown")
                || said.contains("certificate_expired")) {
            return "it does not trust the client's certificate";
        }
        return null;
    }
}
