package dev.store.server.kernel.tls;

/** Thrown when a TLS file cannot be used. The message names the file, the problem and the remedy. */
public final class TlsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TlsException(String message) {
        super(message);
    }
}
