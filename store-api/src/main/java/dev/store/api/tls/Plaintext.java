package dev.store.api.tls;

import com.google.protobuf.MessageLite;
import dev.store.api.Internal;
import dev.store.api.v1.ChangePasswordRequest;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.FinishOidcLoginRequest;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.RenewOidcLoginRequest;
import dev.store.api.v1.RevokeOidcLoginRequest;
import dev.store.api.v1.StartOidcLoginRequest;
import java.net.InetAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The rule that a password or token travels without TLS only to loopback. Clients enforce it, because a member that requires TLS
 * can refuse a connection only after the first request is on the network.
 */
@Internal
public final class Plaintext {
    /** The variable that lifts the rule. */
    public static final String VARIABLE = "STORE_INSECURE_PLAINTEXT";

    private Plaintext() {}

    /** Whether a host is {@code localhost} or a loopback address. Other names are not resolved, because their addresses can change. */
    public static boolean isLoopback(String host) {
        try {
            return host.equals("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether a request, or the response to it, holds a password or token. */
    public static boolean hasCredential(MessageLite request) {
        return request instanceof LoginRequest
                || request instanceof ChangePasswordRequest
                || (request instanceof ChangeUserRequest change && change.hasPassword())
                || request instanceof CreateTokenRequest
                || request instanceof StartOidcLoginRequest
                || request instanceof FinishOidcLoginRequest
                || request instanceof RenewOidcLoginRequest
                || request instanceof RevokeOidcLoginRequest;
    }

    /** Parses the value of {@link #VARIABLE}, or of the setting with this name. Null, for a missing one, is false. */
    public static boolean isAllowed(String name, @Nullable String value) {
        return switch (value == null ? "false" : value.strip().toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0", "" -> false;
            default -> throw new IllegalArgumentException(name + ": \"" + value + "\" (expected: true or false)");
        };
    }

    /** The message of a refusal, with the client's own names for its CA setting and its override. */
    public static String refusal(Object address, String caSetting, String override) {
        return address
                + ": without TLS, others on the network could read the password or token, so nothing was sent; set "
                + caSetting + ", or accept that risk with " + override;
    }
}
