package dev.store.server.kernel.settings;

/** Whether TLS clients present certificates (mutual TLS). */
public enum ClientCertificates {
    /** Client certificates are not used to authenticate callers. */
    NONE,
    /** A client that presents a certificate is authenticated by it. */
    OPTIONAL,
    /** A client without a certificate is rejected. */
    REQUIRE
}
