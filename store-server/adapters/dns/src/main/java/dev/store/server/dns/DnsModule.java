package dev.store.server.dns;

import dev.store.api.v1.AccessMode;
import dev.store.raft.NamedThreads;
import dev.store.raft.access.AccessTable;
import dev.store.server.discovery.directory.ConsulSettings;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server module that serves DNS. If {@code dns.listen} is set explicitly and the port cannot be opened, the node
 * does not start.
 */
public final class DnsModule implements ServerModule {
    private static final Logger LOG = LoggerFactory.getLogger(DnsModule.class);

    private final ServiceDirectory services;
    private final RegionView regions;
    private final DnsMetrics metrics = new DnsMetrics();
    private final HostLookups hosts = new HostLookups(InetAddress::getAllByName);

    /**
     * The thread for background work that queries wait for. The node's shared background thread is unsuitable, because
     * a compaction can block it for minutes.
     */
    private final ExecutorService thread = Executors.newSingleThreadExecutor(new NamedThreads("store-dns"));

    private volatile @Nullable DnsPort port;
    private volatile Supplier<AccessTable> access = AccessTable::empty;

    public DnsModule(ServiceDirectory services, RegionView regions) {
        this.regions = regions;
        this.services = services;
    }

    @Override
    public void open(ServerContext context, Ports ports) throws IOException {
        DnsSettings settings = context.settings().get(DnsSettings.class);
        if (settings.listen().isEmpty()) {
            return;
        }
        access = context.authorizer()::table;
        DnsNameLookup names = new DnsNameLookup(
                services,
                regions,
                context.settings().get(ConsulSettings.class).datacenterName(),
                () -> DnsMembers.asService(context.replica().info().members()),
                thread,
                System::nanoTime);
        context.threads().every(Duration.ofSeconds(10), "dns indexes", names::dropOutdated);
        DnsZone zone = new DnsZone(
                names, hosts, context.authorizer(), () -> context.records().reached() >= 0, settings.ttl());
        DnsResponder responder = new DnsResponder(zone, metrics);
        EventLoopGroup loops = context.threads().eventLoops();
        UdpSockets udp = new UdpSockets(responder, loops, thread, UdpSockets::interfaceAddresses, System::nanoTime);
        try {
            port = DnsPort.open(settings.listen().get(), responder, loops, udp);
        } catch (IOException e) {
            if (settings.chosen()) {
                throw e;
            }
            LOG.info("DNS is disabled: {} (set dns.listen to another address, or to \"\")", e.getMessage());
        }
    }

    /** A grant to {@code anonymous} looks as if it covered DNS, and a DNS client shows no reason for a refusal. */
    @Override
    public List<String> problems() {
        AccessTable table = access.get();
        return metrics.hasRefused()
                        && table.mode() == AccessMode.ACCESS_MODE_ENFORCE
                        && !table.rolesOf(AccessTable.ANONYMOUS).isEmpty()
                        && !table.users().containsKey(Authorizer.DNS_USER)
                ? List.of(
                        "DNS queries are refused, because the roles of anonymous do not apply to them; run `store user add "
                                + Authorizer.DNS_USER + " --no-password --role ROLE`")
                : List.of();
    }

    @Override
    public void measure(MetricsCollector all) {
        metrics.measure(all);
    }

    @Override
    public void stop() {
        DnsPort open = port;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() {
        stop();
        thread.shutdown();
        hosts.close();
    }
}
