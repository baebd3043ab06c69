package dev.store.server.node.warmup;

import dev.store.api.Limits;
import dev.store.raft.Replica;
import dev.store.server.configuration.ConfigModule;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.etcd.EtcdModule;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.concurrent.NodeThreads;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.http.HttpPort;
import dev.store.server.kernel.memory.MemoryBudget;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.Product;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.multiplex.SubscriptionModule;
import dev.store.server.kernel.quota.Quotas;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.RecordFeed;
import dev.store.server.kernel.records.Records;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.subscription.Topics;
import dev.store.server.keys.accounts.Accounts;
import dev.store.server.keys.kv.KvModule;
import dev.store.server.mesh.traffic.TrafficModule;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A second copy of the services that applications use most, on a {@link ScratchReplica}. It shares only code with the real node: it has
 * its own data, threads, quotas and metrics, opens no port and no file, and can be called only through {@link #channel}.
 */
final class ScratchNode implements AutoCloseable {
    private static final Set<Class<?>> SERVICES =
            Set.of(KvModule.class, DiscoveryModule.class, ConfigModule.class, TrafficModule.class);

    private final NodeThreads threads = new NodeThreads();
    private final ReadPool pool = new ReadPool(1, 16);
    private final List<ServerModule> modules = new ArrayList<>();
    private final RecordFeed feed;
    private final Replica replica;
    private final boolean etcd;
    private final Server server;
    private final ManagedChannel channel;

    /** @param real supplies the settings, and the parts that the modules require but no request of the warm-up reaches */
    ScratchNode(Product product, ServerContext real) throws IOException {
        ServerSettings settings = real.settings();
        for (ServerModule module : product.modules(settings, threads)) {
            if (SERVICES.contains(module.getClass())) {
                modules.add(module);
            } else {
                module.close();
            }
        }
        modules.add(new SubscriptionModule());
        feed = new RecordFeed(
                modules.stream().flatMap(module -> module.views().stream()).toList(), failure -> {});
        replica = new ScratchReplica(feed, threads.background());
        GrpcPort grpc =
                new GrpcPort(settings.client(), threads.eventLoops(), Limits.REQUEST_BYTES, Authorizer.of(replica));
        ServerContext context = context(real, grpc);
        etcd = !settings.isDisabled("etcd");
        if (etcd) {
            modules.add(new EtcdModule(() -> new Accounts(replica, context.reads(), context.records())));
        }
        Ports ports = new Ports(grpc, new HttpPort(grpc, () -> true), new Topics());
        for (ServerModule module : modules) {
            module.open(context, ports);
        }
        String name = InProcessServerBuilder.generateName();
        server = grpc.startInProcess(name);
        channel = InProcessChannelBuilder.forName(name)
                .directExecutor()
                .disableRetry()
                .build();
    }

    private ServerContext context(ServerContext real, GrpcPort grpc) {
        ServerSettings settings = real.settings();
        ResponseHeaders headers = new ResponseHeaders(replica);
        Reads reads = new Reads(replica, pool, settings.peer().readTimeout());
        Records records = new Records(replica, reads, feed, settings.peer().readTimeout());
        Quotas quotas = new Quotas(replica, reads, threads.background(), System::nanoTime);
        feed.setListener(quotas);
        return new ServerContext(
                settings,
                replica,
                grpc.authorizer(),
                quotas,
                headers,
                reads,
                records,
                real.members(),
                real.snapshots(),
                new NodeStatusReporter(
                        new NodeStatusReporter.Build("", ""),
                        headers,
                        replica.watchHub(),
                        new MemoryBudget(List::of, grpc.calls()),
                        List::of,
                        () -> 0,
                        null),
                threads,
                real.clock());
    }

    boolean servesEtcd() {
        return etcd;
    }

    Channel channel() {
        return channel;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
        modules.forEach(ServerModule::stop);
        threads.stopJobs();
        pool.close();
        feed.close();
        modules.forEach(ServerModule::close);
        replica.close();
        threads.close();
    }
}
