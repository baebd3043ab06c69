package dev.store.server.crossprotocol;

/** Registers instances through one interface. */
interface InstanceRegistrar {
    /** Registers the only instance of a service, as healthy. */
    void register(String service) throws Exception;

    /** Reports the instance as unhealthy. */
    void fail(String service) throws Exception;

    /** Reports the instance as healthy again. */
    void recover(String service) throws Exception;

    /** Deregisters the instance. */
    void remove(String service) throws Exception;
}
