package dev.store.server.compat.etcd;

import dev.store.api.error.StoreException;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.server.compat.etcd.json.EtcdJson;
import dev.store.server.compat.etcd.json.EtcdMetrics;
import dev.store.server.core.access.LoginRenewal;
import dev.store.server.core.grpc.LeaseGuard;
import dev.store.server.core.metrics.Figures;
import dev.store.server.core.module.Core;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.records.NewestLevel;
import dev.store.server.core.watch.WatchLimits;
import dev.store.server.settings.LimitsSettings;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The server module that serves etcd's v3 API. */
public final class EtcdModule implements ServerModule {
    /** The etcd version that Store reports. Clients use it to decide which features to use. */
    public static final String VERSION = "3.7.5";

    /** The cluster version that an etcd cluster of {@link #VERSION} reports. */
    public static final String CLUSTER_VERSION = "3.7.0";

    private volatile @Nullable Open open;

    /** The services that have long-running calls, and the one that reports the member's status. */
    private record Open(EtcdWatch watch, Line line, EtcdElections elections, EtcdMaintenance maintenance) {}

    @Override
    public void open(Core core, Ports ports) {
        Replica replica = core.replica();
        LimitsSettings limits = core.settings().limits();
        EtcdHeaders headers = new EtcdHeaders(replica);
        EtcdParts parts = new EtcdParts(
                replica,
                core.reads(),
                headers,
                new Origin(replica, core.reads()),
                new UpgradeGate(new NewestLevel(replica, core.records(), FeatureLevel.ADAPTER_PARITY)::isReached),
                core.threads().watches());
        EtcdLeases leases = new EtcdLeases(parts, new LeaseGuard(core.replica(), core.reads(), core.gate()));
        EtcdWatch watch = new EtcdWatch(
                parts,
                new WatchLimits(
                        limits.watchesPerStream(), limits.watchesPerMember(), core.gate(), core.quotas()::watch));
        Line line = new Line(parts, leases);
        EtcdElections elections = new EtcdElections(line, core.quotas());
        EtcdMaintenance maintenance = new EtcdMaintenance(parts, core.snapshots());
        open = new Open(watch, line, elections, maintenance);
        ServerInterceptor translator = new EtcdInterceptor(() -> replica.info().leader() != null);
        List<BindableService> services = List.of(
                new EtcdKv(parts),
                watch,
                leases,
                maintenance,
                new EtcdAuth(core.accounts(), core.gate(), headers),
                new EtcdLocks(line),
                elections);
        LoginRenewal renewal = core.accounts().renewal();
        core.threads().every(LoginRenewal.INTERVAL, "renew logins", () -> {
            var unused = renewal.renew();
        });
        services.forEach(service -> ports.grpc().add(service.bindService(), translator, new StreamLogins(renewal)));
        EtcdCluster cluster = new EtcdCluster(
                parts, core.threads().timer(), core.settings().tls().mode());
        ports.grpc().add(cluster.bindService(), MemberUrls.interceptor(), translator);
        ports.http().add(new EtcdJson(VERSION, CLUSTER_VERSION));
    }

    /** Adds metrics under etcd's names, for existing dashboards and alerts. */
    @Override
    public void measure(Figures figures) {
        Open known = open;
        if (known != null) {
            figures.asWritten(EtcdMetrics.text(known.maintenance.status().join()));
        }
    }

    @Override
    public void stop() {
        Open callers = open;
        if (callers != null) {
            callers.watch.stop();
            callers.line.stop();
            callers.elections.stop();
        }
    }

    @Override
    public void cutOff(StoreException cause) {
        Open callers = open;
        if (callers != null) {
            callers.watch.stop();
            callers.line.endAll();
            callers.elections.stop();
        }
    }
}
