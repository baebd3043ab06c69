package dev.store.cli.call;

import dev.store.api.tls.TlsFiles;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings and credentials with which the client connects to members.
 *
 * @param tls the trusted CAs and the client certificate; null for plaintext
 * @param serverName the name to expect in the members' certificates; null for the endpoint's host
 * @param token the bearer token; null if there is none
 * @param renewedToken supplies the token instead, if it changes while a command runs; may block
 */
public record Credentials(
        @Nullable TlsFiles tls,
        @Nullable String serverName,
        @Nullable String token,
        @Nullable Supplier<String> renewedToken) {
    /** Plaintext and anonymous. */
    public static final Credentials PLAIN = new Credentials(null, null, null);

    /** Creates credentials with a fixed token, or none. */
    public Credentials(@Nullable TlsFiles tls, @Nullable String serverName, @Nullable String token) {
        this(tls, serverName, token, null);
    }

    /** Returns the credentials that a call of the method with this path uses now. They no longer change. */
    Credentials current(String path) {
        String now = renewedToken == null || AccessMethods.isLogin(path) ? token : renewedToken.get();
        return new Credentials(tls == null ? null : tls.snapshot(), serverName, now);
    }

    /** Returns the token of {@link #current} credentials to send with a call of the method that has this path. */
    @Nullable
    String tokenFor(String path) {
        return AccessMethods.isLogin(path) ? null : token;
    }

    /** Whether {@link #current} credentials can share a connection with others. */
    boolean sameAs(Credentials other) {
        return tls == other.tls && Objects.equals(token, other.token);
    }

    /** Returns the name to expect in this member's certificate. */
    String serverNameOf(Endpoint endpoint) {
        return serverName == null ? endpoint.host() : serverName;
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return (tls == null ? "plain text" : "TLS") + (token == null && renewedToken == null ? "" : " with a token");
    }
}
