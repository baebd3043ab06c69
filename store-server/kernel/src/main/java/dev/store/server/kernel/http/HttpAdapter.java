package dev.store.server.kernel.http;

/**
 * An HTTP protocol adapter. It holds no data, and translates HTTP requests into the same calls that gRPC clients make.
 */
@FunctionalInterface
public interface HttpAdapter {
    /** Adds the adapter's routes. Called before an HTTP server starts, and never if none starts. */
    void open(Routes routes, AdapterCalls store);
}
