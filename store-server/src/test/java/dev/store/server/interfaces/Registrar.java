package dev.store.server.interfaces;

/** Registers instances through one interface. */
interface Registrar {
    /** Registers the only instance of a service, as healthy. */
    void register(String service) throws Exception;

    /** Reports the instance as unhealthy. */
    void fail(String service) throws Exception;

    /** Reports the instance as healthy again. */
    void recover(String service) throws Exception;

    /** Deregisters the instance. */
    void remove(String service) throws Exception;
}
