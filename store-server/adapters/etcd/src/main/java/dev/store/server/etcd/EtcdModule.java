package dev.store.server.etcd;

import dev.store.api.error.StoreException;
import dev.store.raft.Replica;
import dev.store.server.etcd.auth.EtcdAuth;
import dev.store.server.etcd.auth.StreamLogins;
import dev.store.server.etcd.concurrency.EtcdElections;
import dev.store.server.etcd.concurrency.EtcdLocks;
import dev.store.server.etcd.concurrency.EtcdWaitQueue;
import dev.store.server.etcd.json.EtcdJson;
import dev.store.server.etcd.json.EtcdMetrics;
import dev.store.server.etcd.kv.EtcdKv;
import dev.store.server.etcd.kv.EtcdLeases;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.watch.EtcdWatch;
import dev.store.server.kernel.auth.LeaseAuthorizer;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.records.InitialRevision;
import dev.store.server.kernel.settings.LimitsSettings;
import dev.store.server.keys.accounts.Accounts;
import dev.store.server.keys.accounts.LoginRenewal;
import dev.store.server.keys.watch.WatchLimits;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The server module that serves etcd's v3 API. */
public final class EtcdModule implements ServerModule {
    /** The etcd version that Store reports. Clients use it to decide which features to use. */
    public static final String VERSION = "3.7.5";

    /** The cluster version that an etcd cluster of {@link #VERSION} reports. */
    public static final String CLUSTER_VERSION = "3.7.0";

    private final Supplier<Accounts> accounts;
    private volatile @Nullable Open open;

    /** @param accounts is asked when the module opens */
    public EtcdModule(Supplier<Accounts> accounts) {
        this.accounts = accounts;
    }

    /** The services that have long-running calls, and the one that reports the member's status. */
    private record Open(EtcdWatch watch, EtcdWaitQueue queue, EtcdElections elections, EtcdMaintenance maintenance) {}

    @Override
    public void open(ServerContext serverContext, Ports ports) {
        Replica replica = serverContext.replica();
        Accounts users = accounts.get();
        LimitsSettings limits = serverContext.settings().limits();
        EtcdHeaders headers = new EtcdHeaders(replica);
        EtcdContext context = new EtcdContext(
                replica,
                serverContext.reads(),
                headers,
                new InitialRevision(replica, serverContext.reads(), "etcd"),
                serverContext.threads().watches());
        EtcdLeases leases = new EtcdLeases(
                context,
                new LeaseAuthorizer(serverContext.replica(), serverContext.reads(), serverContext.authorizer()));
        EtcdWatch watch = new EtcdWatch(
                context,
                new WatchLimits(
                        limits.watchesPerStream(),
                        limits.watchesPerMember(),
                        serverContext.authorizer(),
                        serverContext.quotas()::watch));
        EtcdWaitQueue queue = new EtcdWaitQueue(context, leases);
        EtcdElections elections = new EtcdElections(queue, serverContext.quotas());
        EtcdMaintenance maintenance = new EtcdMaintenance(context, serverContext.snapshots());
        open = new Open(watch, queue, elections, maintenance);
        ServerInterceptor translator = new EtcdInterceptor(() -> replica.info().leader() != null);
        List<BindableService> services = List.of(
                new EtcdKv(context),
                watch,
                leases,
                maintenance,
                new EtcdAuth(users, serverContext.authorizer(), headers),
                new EtcdLocks(queue),
                elections);
        LoginRenewal renewal = users.renewal();

        services.forEach(service -> ports.grpc().add(service.bindService(), translator, new StreamLogins(renewal)));
        EtcdCluster cluster = new EtcdCluster(
                context,
                serverContext.threads().timer(),
                serverContext.settings().tls().mode());
        ports.grpc().add(cluster.bindService(), MemberUrls.interceptor(), translator);
        ports.http().add(new EtcdJson(VERSION, CLUSTER_VERSION));
    }

    /** Adds metrics under etcd's names, for existing dashboards and alerts. */
    @Override
    public void measure(MetricsCollector metrics) {
        Open known = open;
        if (known != null) {
            metrics.addText(EtcdMetrics.text(known.maintenance.status().join()));
        }
    }

    @Override
    public void stop() {
        Open callers = open;
        if (callers != null) {
            callers.watch.stop();
            callers.queue.stop();
            callers.elections.stop();
        }
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        Open callers = open;
        if (callers != null) {
            callers.watch.stop();
            callers.queue.failAll();
            callers.elections.stop();
        }
    }
}
