package dev.store.server.kernel.settings;

/** The TLS mode of a node. A running cluster enables TLS by passing through the modes in this order. */
public enum TlsMode {
    /** TLS is off. */
    OFF,
    /** Both TLS and plain text are accepted. Members connect to each other in plain text. */
    ACCEPT,
    /** Both TLS and plain text are accepted. Members connect to each other with TLS. */
    PREFER,
    /** Only TLS is accepted. */
    REQUIRE;

    /** Whether connections to other members use TLS. */
    public boolean dials() {
        return this == PREFER || this == REQUIRE;
    }

    /** Whether plain-text connections are accepted. */
    public boolean takesPlain() {
        return this != REQUIRE;
    }
}
