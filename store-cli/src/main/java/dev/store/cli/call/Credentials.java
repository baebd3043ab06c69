package dev.store.cli.call;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.tls.Plaintext;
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
 * @param insecurePlaintext whether passwords and tokens may cross the network without TLS
 */
public record Credentials(
        @Nullable TlsFiles tls,
        @Nullable String serverName,
        @Nullable String token,
        @Nullable Supplier<String> renewedToken,
        boolean insecurePlaintext) {
    /** Plaintext and anonymous. */
    public static final Credentials PLAIN = new Credentials(null, null, null);

    /** Creates credentials with a fixed token, or none. */
    public Credentials(@Nullable TlsFiles tls, @Nullable String serverName, @Nullable String token) {
        this(tls, serverName, token, null, false);
    }

    /** Returns the same connection settings with this token. */
    public Credentials withToken(@Nullable String first, @Nullable Supplier<String> renewed) {
        return new Credentials(tls, serverName, first, renewed, insecurePlaintext);
    }

    /** Whether calls carry a token. */
    public boolean hasToken() {
        return token != null || renewedToken != null;
    }

    /** Refuses an address on the way to which others could read a password or token. */
    public void requireConfidential(Endpoint endpoint) {
        if (tls == null && !insecurePlaintext && !Plaintext.isLoopback(endpoint.host())) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT, Plaintext.refusal(endpoint, "--ca", "--insecure-plaintext"));
        }
    }

    /** Returns the credentials that a call of the method with this path uses now. They no longer change. */
    Credentials current(String path) {
        String now = renewedToken == null || isLogin(path) ? token : renewedToken.get();
        return new Credentials(tls == null ? null : tls.snapshot(), serverName, now);
    }

    /** Returns the token of {@link #current} credentials to send with a call of the method that has this path. */
    @Nullable
    String tokenFor(String path) {
        return isLogin(path) ? null : token;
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
        return (tls == null ? "plain text" : "TLS") + (hasToken() ? " with a token" : "");
    }

    /** Whether a call is part of a login, and is therefore sent without a token. */
    private static boolean isLogin(String path) {
        return path.equals("/store.v1.Access/Login") || path.endsWith("OidcLogin");
    }
}
