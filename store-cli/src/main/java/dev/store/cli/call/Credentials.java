package dev.store.cli.call;

import dev.store.api.tls.TlsFiles;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings and credentials with which the client connects to members.
 *
 * @param tls the trusted CAs and the client certificate; null for plaintext
 * @param serverName the name to expect in the members' certificates; null for the endpoint's host
 * @param token the bearer token; null if there is none
 */
public record Credentials(
        @Nullable TlsFiles tls,
        @Nullable String serverName,
        @Nullable String token) {
    /** Plaintext and anonymous. */
    public static final Credentials PLAIN = new Credentials(null, null, null);

    /** Returns the name to expect in this member's certificate. */
    String serverNameOf(Endpoint endpoint) {
        return serverName == null ? endpoint.host() : serverName;
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return (tls == null ? "plain text" : "TLS") + (token == null ? "" : " with a token");
    }
}
