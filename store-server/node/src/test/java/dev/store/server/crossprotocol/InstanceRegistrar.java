package dev.store.server.crossprotocol;

/** A test client that registers service instances through one of the server's APIs. */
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
