package dev.store.server.interfaces;

/** Looks up services through one interface. */
@FunctionalInterface
interface Finder {
    /** Whether the service has an instance that may be called. Each service has at most one instance. */
    boolean finds(String service) throws Exception;
}
