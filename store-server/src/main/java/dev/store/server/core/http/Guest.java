package dev.store.server.core.http;

/** An interface over HTTP. It owns nothing: it translates requests into the calls that gRPC clients make. */
@FunctionalInterface
public interface Guest {
    /** Adds its routes; called before a port opens, and not at all if none does. */
    void open(Routes routes, Calls store);
}
