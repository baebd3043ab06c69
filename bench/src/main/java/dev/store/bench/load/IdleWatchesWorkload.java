package dev.store.bench.load;

/** Runs a workload while idle watches of an unrelated key are open. */
public final class IdleWatchesWorkload implements Workload {
    private final Workload load;
    private final FanOutWorkload watches;

    /** Combines a workload with watches that are only opened, and never get an event. */
    public IdleWatchesWorkload(Workload load, FanOutWorkload watches) {
        this.load = load;
        this.watches = watches;
    }

    @Override
    public String name() {
        return load.name();
    }

    @Override
    public void prepare() {
        watches.prepare();
        load.prepare();
    }

    @Override
    public Operation operation() {
        return load.operation();
    }

    @Override
    public void close() {
        load.close();
        watches.close();
    }
}
