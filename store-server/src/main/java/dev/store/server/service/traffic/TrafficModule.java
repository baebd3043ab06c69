package dev.store.server.service.traffic;

import dev.store.api.error.StoreException;
import dev.store.server.core.metrics.MetricsCollector;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.records.RecordView;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.core.traffic.PolicyParser;
import dev.store.server.core.traffic.PolicyView;
import java.util.List;
import java.util.concurrent.Executor;

/** The server module for traffic policies. */
public final class TrafficModule implements ServerModule {
    private final PolicyParser parser;
    private final PolicyView policies;
    private final ServiceDirectory services;
    private final PolicyWatches watches;

    /**
     * Creates the module.
     *
     * @param parser parses policies
     * @param policies the view of all policies, which other modules share
     * @param services the known services
     * @param executor runs the send loops of watches
     */
    public TrafficModule(PolicyParser parser, PolicyView policies, ServiceDirectory services, Executor executor) {
        this.parser = parser;
        this.policies = policies;
        this.services = services;
        this.watches = new PolicyWatches(policies, executor);
        policies.listen(watches);
    }

    @Override
    public List<RecordView> views() {
        return List.of(policies);
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        RouteExplainer explainer = new RouteExplainer(parser, policies, services, context.authorizer());
        ports.grpc()
                .add(new TrafficService(
                                policies, context.records(), context.headers(), explainer, watches, context.quotas())
                        .bound());
    }

    @Override
    public void measure(MetricsCollector metrics) {
        metrics.gauge("store_traffic_policies", "Number of services with a traffic policy.", policies.count())
                .gauge("store_traffic_watches", "Number of open traffic policy watches.", watches.count());
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        watches.closeAll(cause);
    }

    @Override
    public void stop() {
        watches.stop();
    }
}
