package dev.store.bench.interfaces;

import java.util.List;

/** An interface of Store, on a running cluster, and what it is compared with. */
interface Api {
    /** Store, and then the system that it is compared with, if there is one. */
    List<Target> targets();

    /** Adds what the data has more than before to all systems. */
    void seed(DataSet before, DataSet data);

    /** The targets that run on a JVM, and so get faster under load. */
    default List<Target> warmingUp() {
        return targets();
    }

    /** The number of concurrent clients, unless a script names another. */
    default int clients() {
        return Driver.CLIENTS;
    }
}
