package dev.store.bench.load;

/** An asynchronous operation that a logical client repeats. */
@FunctionalInterface
public interface Operation {
    /**
     * Starts the operation without blocking. The outcome is reported exactly once, on any thread.
     *
     * @param client the number of the logical client, which has one operation in flight at a time
     */
    void start(int client, Callback done);

    /** Receives the outcome of an operation. */
    interface Callback {
        void succeeded();

        /** Reports that the operation failed with this error code. */
        void failed(String code);
    }
}
