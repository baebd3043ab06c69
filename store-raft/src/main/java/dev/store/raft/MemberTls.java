package dev.store.raft;

import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** The mutual TLS configuration for connections between members. The server implements it. */
public interface MemberTls {
    /** Whether this member uses TLS for outgoing connections. */
    boolean dialsWithTls();

    /** Whether this member also accepts plaintext connections. */
    boolean acceptsPlaintext();

    /**
     * A counter that rises whenever the certificates change. TLS sessions of an earlier generation must not be resumed.
     */
    long generation();

    /** The key manager that presents this member's current certificate. */
    X509ExtendedKeyManager keyManager();

    /** The trust manager that accepts only member certificates, on both the client and the server side. */
    X509ExtendedTrustManager trustManager();

    /**
     * Registers an incoming connection before its handshake.
     *
     * @param from the remote address, for log messages
     * @param close closes the connection; called if too many handshakes are in flight, or if its certificate is revoked
     *     later
     */
    Connection onAccepted(String from, Runnable close);

    /** Registers a callback that reopens existing outgoing connections when another member's certificate is revoked. */
    void whenRevoked(Runnable redial);

    /** Receives the lifecycle events of one connection. Each method is called at most once. */
    interface Connection {
        /** The handshake succeeded. */
        void established(SSLSession session);

        /** The handshake failed. */
        void refused(Throwable cause);

        /** The connection was closed, whatever the outcome of the handshake. */
        void closed();
    }
}
