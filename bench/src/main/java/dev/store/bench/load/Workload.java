package dev.store.bench.load;

/** A benchmark workload: its setup, and the operation that its clients repeat. */
public interface Workload extends AutoCloseable {
    /** Returns the name and parameters of the workload. */
    String name();

    /** Creates the keys, leases or watches that the operations need, and blocks until they exist. */
    void prepare();

    /** Returns the operation that each client repeats. */
    Operation operation();

    /** Releases the resources that {@link #prepare} created. */
    @Override
    void close();

    /** Returns a workload that needs no setup. */
    static Workload of(String name, Operation operation) {
        return new Workload() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public void prepare() {}

            @Override
            public Operation operation() {
                return operation;
            }

            @Override
            public void close() {}
        };
    }
}
