package dev.store.server.kernel.settings;

/** The TLS implementation that serves clients. */
public enum TlsProvider {
    /** The JDK's, which accepts every key type in a client's certificate. */
    JDK,
    /** BoringSSL, a native library whose handshakes take less CPU time. */
    BORINGSSL
}
