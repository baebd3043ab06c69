package dev.store.server.crossprotocol;

/** Looks up services through one interface. */
@FunctionalInterface
interface ServiceFinder {
    /** Whether the service has an instance that may be called. Each service has at most one instance. */
    boolean finds(String service) throws Exception;
}
