package dev.store.bench.load;

/** A load generator that issues operations for logical clients until it is stopped. */
interface LoadLoop {
    void start();

    /** Stops issuing operations. */
    void stop();

    /** Returns the number of operations in flight. */
    int inFlight();
}
