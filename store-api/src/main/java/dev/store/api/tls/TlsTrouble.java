package dev.store.api.tls;

import dev.store.api.Internal;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a handshake that failed means, in words that help: those of the JDK and of Netty do not. */
@Internal
public final class TlsTrouble {
    private static final int DEEPEST = 8;

    /** Name of a detail that errors have which are about TLS. */
    public static final String DETAIL = "tls";

    private TlsTrouble() {}

    /** A member that takes no calls without TLS was called without. */
    public static StoreException plainRefused(String endpoint) {
        return new StoreException(
                ErrorCode.PERMISSION_DENIED,
                endpoint + ": takes only connections with TLS (expected: a client with the CA file of the cluster)",
                Map.of(DETAIL, "required"),
                null);
    }

    /** What to do about a failure to connect; null if it has nothing to do with TLS. */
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
            return "its certificate is signed by nobody who is trusted here (expected: the CA file of the cluster)";
        }
        if (said.contains("no subject alternative")
                || said.contains("no name matching")
                || said.contains("hostname ")) {
            return "its certificate is for other names (expected: the name in the endpoint, or a server name that the"
                    + " certificate has)";
        }
        if (said.contains("notafter") || said.contains("validity check failed")) {
            return "its certificate has expired, or the clock of this machine is wrong";
        }
        if (said.contains("not an ssl/tls record") || said.contains("unsupported or unrecognized ssl message")) {
            return "it does not speak TLS (expected: a client without TLS settings)";
        }
        if (said.contains("certificate_required") || said.contains("bad_certificate")) {
            return "it wants a certificate of the client that it trusts";
        }
        if (said.contains("unknown_ca")
                || said.contains("certificate_unknown")
                || said.contains("certificate_expired")) {
            return "it does not trust the client's certificate";
        }
        return null;
    }
}
