package dev.store.server.nacos;

import dev.store.api.error.StoreException;
import dev.store.server.configuration.ConfigModule;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.grpc.LocalChannel;
import dev.store.server.kernel.http.HttpPort;
import dev.store.server.kernel.http.HttpServer;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.keys.access.AccessModule;
import io.grpc.Server;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The server module that owns the two ports of Nacos. */
final class NacosModule implements ServerModule {
    private final AccessModule access;
    private final DiscoveryModule discovery;
    private final ConfigModule configuration;
    private @Nullable Opened opened;
    private volatile @Nullable Connections connections;
    private volatile @Nullable LongPolls polls;
    private @Nullable LocalChannel local;
    private @Nullable Server grpc;
    private @Nullable HttpServer http;

    private record Opened(ServerContext context, Ports ports) {}

    NacosModule(AccessModule access, DiscoveryModule discovery, ConfigModule configuration) {
        this.access = access;
        this.discovery = discovery;
        this.configuration = configuration;
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        opened = new Opened(context, ports);
    }

    @Override
    public void listen() throws IOException {
        ServerContext context = Objects.requireNonNull(opened).context();
        Ports ports = opened.ports();
        Backend backend = new Backend(context, ports.grpc().calls());
        ServiceLists lists = new ServiceLists(backend, discovery.known().forCallers());
        Registry registry = new Registry(backend, discovery.view());
        ConfigReads reads = new ConfigReads(backend, configuration.subscribers());
        Shared shared = new Shared(backend, registry, lists, reads, new ConfigWrites(backend, reads));
        local = new LocalChannel(ports.grpc());
        Connections open = new Connections(shared, local, ports.topics().clients());
        LongPolls waiting = new LongPolls(shared);
        connections = open;
        polls = waiting;
        context.threads().every(Connections.SWEEP_INTERVAL, "nacos connections", open::sweep);
        Endpoint listen = backend.settings().listen().orElseThrow();
        Endpoint grpcListen = new Endpoint(listen.host(), listen.port() + NacosSettings.GRPC_OFFSET);
        try {
            grpc = ports.grpc().startForAdapter(grpcListen, new RpcServices(shared, open).bound());
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on " + grpcListen + ", the port of nacos.listen plus 1000: " + e.getCause(), e);
        }
        PasswordLogins logins = new PasswordLogins(backend, access.accounts().sharedLogins());
        HttpPort routes = ports.http()
                .only((table, calls) ->
                        table.addBelow(HttpApi.PATH, Backend.VIA, new HttpApi(shared, calls, logins, waiting)));
        try {
            http = routes.start(listen);
        } catch (IOException e) {
            throw new IOException("cannot listen on " + listen + ", the address of nacos.listen: " + e.getCause(), e);
        }
        // The first use of the JSON mappers loads hundreds of classes, which must not stall an event loop.
        var _ = Fields.ofJson("", Json.bytes(Payloads.success()).toByteArray());
    }

    @Override
    public void measure(MetricsCollector metrics) {
        Connections open = connections;
        LongPolls waiting = polls;
        if (open != null && waiting != null) {
            open.measure(metrics);
            waiting.measure(metrics);
        }
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        Connections open = connections;
        LongPolls waiting = polls;
        if (open != null && waiting != null) {
            open.closeAll(cause);
            waiting.endAll();
        }
    }

    @Override
    public void stop() {
        Connections open = connections;
        if (open != null) {
            open.stop();
        }
        if (grpc != null) {
            grpc.shutdown();
        }
        onLeaderLost(Backend.stopping());
        if (http != null) {
            http.close();
            http = null;
        }
    }

    @Override
    public void close() {
        if (grpc != null) {
            grpc.shutdownNow();
        }
        if (local != null) {
            local.close();
        }
    }
}
