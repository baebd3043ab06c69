package dev.store.server.zookeeper;

import dev.store.api.error.StoreException;
import dev.store.server.discovery.directory.InstanceWriter;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.memory.ResponseMemory;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.keys.imports.ZnodeImports;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server module that serves ZooKeeper's protocol. The tree and the leader's jobs also run on a member without the port,
 * because any member can become the leader.
 */
public final class ZooKeeperModule implements ServerModule {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperModule.class);

    private final ZnodeTree tree;
    private final ZooKeeperMetrics metrics = new ZooKeeperMetrics();
    private final ServiceDirectory directory;
    private final Supplier<InstanceWriter> writer;
    private volatile @Nullable ServiceMirror mirror;
    private volatile @Nullable ZooKeeperPort port;
    private final Consumer<ZnodeImports> imports;

    /**
     * @param writer is asked when the module opens
     * @param imports is called when the module opens
     */
    public ZooKeeperModule(
            ZooKeeperSettings settings,
            ServiceDirectory directory,
            Supplier<InstanceWriter> writer,
            Consumer<ZnodeImports> imports) {
        this.imports = imports;
        this.directory = directory;
        this.writer = writer;
        this.tree = new ZnodeTree(settings.namespace());
    }

    @Override
    public List<RecordView> views() {
        return List.of(tree);
    }

    @Override
    public void open(ServerContext context, Ports ports) throws IOException {
        ZooKeeperSettings settings = context.settings().get(ZooKeeperSettings.class);
        ZnodeStore store = new ZnodeStore(context, tree);
        context.sweepOnLeader(
                settings.containerCheckInterval(),
                "expired znodes",
                new ZnodeReaper(tree, store, context.clock())::sweep);
        ServicePaths services = new ServicePaths(settings.servicePaths(), tree);
        imports.accept(new TreeImports(context, tree, services));
        ServiceMirror started = new ServiceMirror(context, tree, services, directory, writer.get());
        mirror = started;
        started.start();
        IntSupplier openPort =
                () -> port == null ? 0 : settings.listen().orElseThrow().port();
        ports.grpc().add(new ZnodesService(context, tree, openPort));
        if (settings.listen().isEmpty()) {
            return;
        }
        ConnectionMemory memory =
                new ConnectionMemory(ResponseMemory.ofProcess().maxBytes());
        try {
            port = new ZooKeeperPort(
                    settings.listen().get(),
                    new Shared(
                            context,
                            ports.grpc().connectionTable(),
                            ports.grpc().calls(),
                            tree,
                            store,
                            services,
                            memory,
                            metrics,
                            new RefusalLog()));
        } catch (IOException e) {
            if (settings.chosen()) {
                throw e;
            }
            LOG.warn("the ZooKeeper port stays closed: {} (set zookeeper.listen to another address)", e.getMessage());
        }
    }

    @Override
    public void measure(MetricsCollector all) {
        if (mirror != null) {
            mirror.measure(all);
        }
        ZooKeeperPort open = port;
        if (open != null) {
            metrics.measure(all, tree.counts(), open.connections());
        }
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        ZooKeeperPort open = port;
        if (open != null) {
            open.disconnectAll();
        }
    }

    @Override
    public void stop() {
        if (mirror != null) {
            mirror.close();
        }
        ZooKeeperPort open = port;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() {
        stop();
    }
}
