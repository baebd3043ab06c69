package dev.store.server.keys.maintenance;

import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.settings.HistorySettings;
import dev.store.server.keys.maintenance.compaction.AutoCompaction;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The server module for cluster membership and maintenance. */
public final class MaintenanceModule implements ServerModule {
    private Supplier<BackupControl> backup = () -> BackupControl.NONE;
    private volatile @Nullable FailoverHeadroom headroom;
    private volatile Supplier<List<String>> refusals = List::of;

    /** Connects the continuous backup. Call it before the module opens. */
    public void serveBackup(Supplier<BackupControl> control) {
        backup = control;
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        HistorySettings retention = context.settings().history();
        AutoCompaction compaction = new AutoCompaction(
                context.replica(), retention, context.clock(), context.threads().retentionClock()::millis);
        context.threads().every(retention.checkInterval(), "compaction", compaction::run);
        MemberStatusCollector statusCollector =
                new MemberStatusCollector(context.replica(), context.members(), context.statusReporter());
        RequestHistory history = new RequestHistory();
        context.threads()
                .every(
                        RequestHistory.INTERVAL,
                        "request samples",
                        () -> history.record(
                                ClientCalls.totals(ports.grpc().metrics()),
                                System.currentTimeMillis(),
                                System.nanoTime()));
        FailoverHeadroom failover = new FailoverHeadroom(context, ports.grpc());
        headroom = failover;
        refusals = ports.grpc().load()::problems;
        context.threads().every(FailoverHeadroom.INTERVAL, "failover headroom", failover::check);
        ClusterStatusReport clusterStatus = new ClusterStatusReport(context, statusCollector, history, failover);
        ports.grpc()
                .addInternal(clusterStatus)
                .add(new ClusterService(context.replica(), statusCollector, context.headers()))
                .add(new MaintenanceService(context, clusterStatus, backup));
    }

    @Override
    public List<String> problems() {
        return Stream.concat(refusals.get().stream(), overflows().stream()).toList();
    }

    private List<String> overflows() {
        FailoverHeadroom open = headroom;
        return open == null ? List.of() : open.problems();
    }

    @Override
    public void measure(MetricsCollector metrics) {
        metrics.gauge(
                "store_failover_overflow",
                "1 if the other members could not hold all clients after the loss of one member.",
                overflows().isEmpty() ? 0 : 1);
    }
}
