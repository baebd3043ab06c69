package dev.store.harness;

/** The network that connects the nodes of a cluster to each other and to the test harness. */
interface Network extends AutoCloseable {
    /** Assigns an address to a node. */
    NodeAddress place(String node);

    /** Gives a node a new address. Nothing listens on the old address afterwards. */
    NodeAddress move(String node);

    /** Releases the address of a node that was removed permanently. */
    void leave(String node);

    /** The address at which the nodes reach the test harness. */
    String harnessHost();

    /** Removes everything that was created, and continues after errors. */
    @Override
    void close();
}
