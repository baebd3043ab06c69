package dev.store.server.service.locks;

import dev.store.api.error.StoreException;
import dev.store.server.core.auth.LeaseAuthorizer;
import dev.store.server.core.metrics.MetricsCollector;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.records.RecordView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The server module for locks and coordination. */
public final class LockModule implements ServerModule {
    private final QueueView queues = new QueueView();
    private final GatherView gatherings = new GatherView();
    private volatile @Nullable Open open;

    /** This member's waiting calls and observers. */
    private record Open(Waits waits, ObserveStreams observers) {}

    @Override
    public List<RecordView> views() {
        return List.of(queues, gatherings);
    }

    @Override
    public void open(ServerContext core, Ports ports) {
        Waits waits = new Waits(core.threads().timer());
        LockParts parts = new LockParts(
                core.records(),
                core.replica(),
                new LeaseAuthorizer(core.replica(), core.reads(), core.authorizer()),
                core.headers(),
                queues,
                gatherings,
                waits);
        ObserveStreams observers = new ObserveStreams(parts);
        open = new Open(waits, observers);
        ports.grpc().add(new LockService(parts, observers, core.quotas()));
    }

    @Override
    public void measure(MetricsCollector figures) {
        queues.measure(figures);
    }

    /**
     * Closes the calls, because this member could miss a grant. Queue positions are kept, and clients resume at another
     * member.
     */
    @Override
    public void onLeaderLost(StoreException cause) {
        Open callers = open;
        if (callers != null) {
            callers.waits.endAll(cause);
            callers.observers.endAll(cause);
        }
    }

    /** Closes the calls, and keeps their queue positions. */
    @Override
    public void stop() {
        Open callers = open;
        if (callers != null) {
            callers.waits.stop();
            callers.observers.stop();
        }
    }
}
