package dev.store.jepsen.workload;

/** A Jepsen workload: generates client operations, and records everything that its checkers need in the history. */
public interface Workload extends AutoCloseable {
    /** Creates the initial data, before any fault is injected. */
    default void prepare() {}

    /** Starts the clients. */
    void start();

    /** Stops the clients, and waits for their requests in flight. */
    @Override
    void close();

    /** Performs the final reads, after the cluster has recovered. They must succeed. */
    default void finish() {}

    /**
     * Closes the connections that outlive the workload, however the run finished. May be called twice. Otherwise the
     * clients would keep dialing addresses of the removed test network, and those packets would leave the machine.
     */
    default void disconnect() {}
}
