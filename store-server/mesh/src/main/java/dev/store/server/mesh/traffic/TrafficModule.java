package dev.store.server.mesh.traffic;

import dev.store.api.error.StoreException;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.server.configuration.delivery.InstanceVersions;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.mesh.policy.PolicyParser;
import dev.store.server.mesh.policy.PolicyView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The server module for traffic policies. */
public final class TrafficModule implements ServerModule {
    private final PolicyParser parser;
    private final PolicyView policies;
    private final DiscoveryModule discovery;
    private final InstanceVersions versions;
    private final List<CallerSource> callers = new CopyOnWriteArrayList<>();
    private volatile @Nullable PolicyWatches watches;

    /**
     * Creates the module.
     *
     * @param parser parses policies
     * @param policies the view of all policies, which other modules share
     */
    public TrafficModule(
            PolicyParser parser, PolicyView policies, DiscoveryModule discovery, InstanceVersions versions) {
        this.parser = parser;
        this.policies = policies;
        this.discovery = discovery;
        this.versions = versions;
    }

    /** Adds the clients of a protocol to the callers that the description of a service lists. */
    public void addCallers(CallerSource source) {
        callers.add(source);
    }

    @Override
    public List<RecordView> views() {
        return List.of(policies);
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        RouteExplainer explainer = new RouteExplainer(
                parser,
                policies,
                discovery.known().forCallers(),
                context.authorizer(),
                context.settings().tls().proxies().verifiesInstances());
        PolicyWatches opened = new PolicyWatches(policies, context);
        policies.listen(opened);
        SubscriberSurvey survey = new SubscriberSurvey(ports.topics().clients(), policies, context);
        TrafficService service = new TrafficService(
                policies,
                context.records(),
                context.headers(),
                explainer,
                opened,
                survey,
                context.threads().watches());
        watches = opened;
        ports.topics().add(SubscriptionCommand.CommandCase.TRAFFIC, service.topic());
        addCallers(ServiceClients.subscribers(ports.topics().clients()));
        ServiceClients clients = new ServiceClients(callers, versions, context);
        ServiceReports reports = new ServiceReports(discovery, policies, clients, survey, context);
        ports.grpc().add(service.bound(reports, new ServiceChanges(discovery, reports, context)));
        ports.grpc().addInternal(new TrafficPeerService(survey, clients));
    }

    /** The view of all policies. */
    public PolicyView policies() {
        return policies;
    }

    @Override
    public void measure(MetricsCollector metrics) {
        metrics.gauge("store_traffic_policies", "Number of services with a traffic policy.", policies.count())
                .gauge(
                        "store_traffic_watches",
                        "Number of open traffic policy watches.",
                        Objects.requireNonNull(watches).count());
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        Objects.requireNonNull(watches).closeAll(cause);
    }

    @Override
    public void stop() {
        if (watches != null) {
            watches.stop();
        }
    }
}
