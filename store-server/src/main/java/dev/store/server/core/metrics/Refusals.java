package dev.store.server.core.metrics;

import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.server.core.grpc.Gate;
import java.util.concurrent.atomic.LongAdder;

/** How many calls were refused for want of rights, or would have been if rights were enforced. */
final class Refusals implements Measured, Gate.Observer {
    private final LongAdder refused = new LongAdder();
    private final LongAdder observed = new LongAdder();

    @Override
    public void refused(Caller caller, String method, StoreException reason, boolean enforced) {
        (enforced ? refused : observed).increment();
    }

    @Override
    public void measure(Figures figures) {
        String name = "store_access_refusals";
        String help = "Calls refused for want of rights; with enforced=\"false\" those that would have been.";
        figures.counter(name, help, refused.sum(), "enforced", "true");
        figures.counter(name, help, observed.sum(), "enforced", "false");
    }
}
