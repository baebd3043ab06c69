package dev.store.server.crossprotocol;

/** A test client that looks up services through one of the server's APIs. */
@FunctionalInterface
interface ServiceFinder {
    /** Whether the service has an instance that may be called. Each service has at most one instance. */
    boolean finds(String service) throws Exception;
}
