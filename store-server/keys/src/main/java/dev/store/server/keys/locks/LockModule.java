package dev.store.server.keys.locks;

import dev.store.api.error.StoreException;
import dev.store.server.kernel.auth.LeaseAuthorizer;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.records.RecordView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The server module for locks and coordination. */
public final class LockModule implements ServerModule {
    private final QueueView queues = new QueueView();
    private final BarrierView barriers = new BarrierView();
    private volatile @Nullable Open open;

    /** This member's waiting calls and observers. */
    private record Open(WaitingCalls waitingCalls, ObserveStreams observers) {}

    @Override
    public List<RecordView> views() {
        return List.of(queues, barriers);
    }

    @Override
    public void open(ServerContext serverContext, Ports ports) {
        WaitingCalls waitingCalls = new WaitingCalls(serverContext.threads().timer());
        LockContext context = new LockContext(
                serverContext.records(),
                serverContext.replica(),
                new LeaseAuthorizer(serverContext.replica(), serverContext.reads(), serverContext.authorizer()),
                serverContext.headers(),
                queues,
                barriers,
                waitingCalls);
        ObserveStreams observers = new ObserveStreams(context);
        open = new Open(waitingCalls, observers);
        serverContext.sweepOnLeader(
                BarrierReaper.INTERVAL,
                "abandoned barriers",
                new BarrierReaper(barriers, serverContext.records())::sweep);
        ports.grpc().add(new LockService(context, observers, serverContext.quotas(), serverContext.authorizer()));
    }

    @Override
    public void measure(MetricsCollector metrics) {
        queues.measure(metrics);
    }

    /**
     * Closes the calls, because this member could miss a grant. Queue positions are kept, and clients resume at another
     * member.
     */
    @Override
    public void onLeaderLost(StoreException cause) {
        Open callers = open;
        if (callers != null) {
            callers.waitingCalls.failAll(cause);
            callers.observers.closeAll(cause);
        }
    }

    /** Closes the calls, and keeps their queue positions. */
    @Override
    public void stop() {
        Open callers = open;
        if (callers != null) {
            callers.waitingCalls.stop();
            callers.observers.stop();
        }
    }
}
