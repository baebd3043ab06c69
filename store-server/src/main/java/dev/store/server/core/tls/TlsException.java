package dev.store.server.core.tls;

/** A file that encryption needs and that cannot be used; the message says which, why, and what to do. */
public final class TlsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TlsException(String message) {
        super(message);
    }
}
