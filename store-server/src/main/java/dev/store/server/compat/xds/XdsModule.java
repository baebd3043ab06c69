package dev.store.server.compat.xds;

import dev.store.api.error.StoreException;
import dev.store.raft.access.AccessTable;
import dev.store.server.core.grpc.NameLookups;
import dev.store.server.core.metrics.Figures;
import dev.store.server.core.module.Core;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.records.KnownServices;
import dev.store.server.core.tls.HandedCertificates;
import dev.store.server.core.traffic.TrafficPolicies;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The server module that is the xDS control plane for proxies and gRPC applications. */
public final class XdsModule implements ServerModule {
    private static final Duration LOOK_UP_AGAIN = Duration.ofSeconds(30);
    private static final Duration LOOK_AT_RIGHTS = Duration.ofMillis(500);

    private final KnownServices services;
    private final TrafficPolicies policies;
    private final NameLookups names = new NameLookups(InetAddress::getAllByName, System::nanoTime);
    private final Refusals refusals = new Refusals();
    private final Outline outline;
    private final Proxies proxies;
    private final ClientList clients;
    private final LoadReports reports;
    private volatile @Nullable HandedCertificates certificates;

    /**
     * Creates the module.
     *
     * @param executor runs the pumps of the clients' streams
     */
    public XdsModule(KnownServices services, TrafficPolicies policies, Executor executor) {
        this.services = services;
        this.policies = policies;
        outline = new Outline(services, policies);
        proxies = new Proxies(outline, executor);
        clients = new ClientList(proxies);
        reports = new LoadReports(executor);
    }

    @Override
    public void open(Core core, Ports ports) {
        services.follow(proxies);
        policies.listen(proxies);
        HostAddresses addresses = new HostAddresses(names, proxies::changed);
        core.threads().every(LOOK_UP_AGAIN, "addresses", () -> addresses.refresh(proxies::isFollowed));
        followRights(core);
        HandedCertificates handed = HandedCertificates.open(core.settings().tls());
        if (handed != null) {
            handed.follow(() -> proxies.changed(ResourceName.SECRETS));
            certificates = handed;
        }
        XdsParts parts = new XdsParts(
                core.settings().node().name(),
                new Resources(services, policies, addresses, outline),
                proxies,
                new ProxySecrets(handed, core.gate()),
                refusals,
                new ShownRecords(core.records()),
                core.gate(),
                System::currentTimeMillis,
                System::nanoTime);
        ClientSurvey survey = new ClientSurvey(core.replica(), core.members()::channel);
        ports.grpc()
                .add(new AdsService(parts, core.threads().watches()))
                .add(reports)
                .add(new XdsService(clients, survey, core.gate(), core.headers(), core.replica()))
                .addInternal(clients);
    }

    /**
     * Polls the access table. A client's resources depend on its permissions, which change without any change to
     * services.
     */
    private void followRights(Core core) {
        AtomicReference<AccessTable> seen = new AtomicReference<>(core.gate().table());
        core.threads().every(LOOK_AT_RIGHTS, "xDS client permissions", () -> {
            AccessTable now = core.gate().table();
            if (seen.getAndSet(now) != now) {
                proxies.replaced();
            }
        });
    }

    @Override
    public List<String> problems() {
        HandedCertificates handed = certificates;
        List<String> problems = new ArrayList<>(handed == null ? List.of() : handed.problems());
        problems.addAll(clients.summarizeRejections());
        return problems;
    }

    @Override
    public void measure(Figures figures) {
        figures.gauge(
                "store_xds_clients",
                "xDS clients connected to this member.",
                proxies.all().size());
        figures.gauge("store_xds_resources", "Resource subscriptions of all xDS clients.", proxies.resources());
        refusals.measure(figures);
    }

    @Override
    public void cutOff(StoreException cause) {
        stop();
    }

    @Override
    public void stop() {
        proxies.all().forEach(ProxyStream::stop);
        reports.stop();
    }

    @Override
    public void close() {
        names.close();
        HandedCertificates handed = certificates;
        if (handed != null) {
            handed.close();
        }
    }
}
