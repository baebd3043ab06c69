package dev.store.server.kernel.metrics;

import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.server.kernel.auth.Authorizer;
import java.util.concurrent.atomic.LongAdder;

/** Counts the calls that were denied, or would have been denied if access control were enforced. */
final class DenialMetrics implements MetricsSource, Authorizer.DenialListener {
    private final LongAdder refused = new LongAdder();
    private final LongAdder observed = new LongAdder();

    @Override
    public void denied(Caller caller, String method, StoreException reason, boolean enforced) {
        (enforced ? refused : observed).increment();
    }

    @Override
    public void measure(MetricsCollector metrics) {
        String name = "store_access_refusals";
        String help = "Calls denied by access control; enforced=\"false\" counts those that would have been denied.";
        metrics.counter(name, help, refused.sum(), "enforced", "true");
        metrics.counter(name, help, observed.sum(), "enforced", "false");
    }
}
