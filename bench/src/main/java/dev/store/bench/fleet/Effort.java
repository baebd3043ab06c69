package dev.store.bench.fleet;

/** Counts what some clients have needed to get their responses. Unlike times, these counts show why a recovery is slow. */
final class Effort {
    /** The TCP connections that were established. A refused attempt does not count. */
    long connections;
    /** The TLS handshakes that were completed. */
    long handshakes;
    /** The calls and heartbeats that a client gave up waiting for. */
    long timeouts;

    void reset() {
        connections = 0;
        handshakes = 0;
        timeouts = 0;
    }
}
