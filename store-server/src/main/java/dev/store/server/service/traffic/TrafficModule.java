package dev.store.server.service.traffic;

import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.server.core.metrics.MetricsCollector;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.records.RecordView;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.core.subscription.SubscribedClients;
import dev.store.server.core.subscription.Topic;
import dev.store.server.core.traffic.PolicyParser;
import dev.store.server.core.traffic.PolicyView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The server module for traffic policies. */
public final class TrafficModule implements ServerModule {
    private final PolicyParser parser;
    private final PolicyView policies;
    private final ServiceDirectory services;
    private final SubscribedClients clients;
    private volatile @Nullable PolicyWatches watches;
    private @Nullable Topic<TrafficWatchRequest> topic;

    /**
     * Creates the module.
     *
     * @param parser parses policies
     * @param policies the view of all policies, which other modules share
     * @param services the known services
     * @param clients the clients that subscribe on this member
     */
    public TrafficModule(
            PolicyParser parser, PolicyView policies, ServiceDirectory services, SubscribedClients clients) {
        this.clients = clients;
        this.parser = parser;
        this.policies = policies;
        this.services = services;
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
                services,
                context.authorizer(),
                context.settings().tls().proxies().verifiesInstances());
        PolicyWatches opened = new PolicyWatches(policies, context);
        policies.listen(opened);
        SubscriberSurvey survey = new SubscriberSurvey(clients, policies, context);
        TrafficService service = new TrafficService(
                policies,
                context.records(),
                context.headers(),
                explainer,
                opened,
                survey,
                context.threads().watches());
        watches = opened;
        topic = service.topic();
        ports.grpc().add(service.bound());
        ports.grpc().addInternal(survey);
    }

    /** The subscriptions to traffic policies. Available once the module is open. */
    public Topic<TrafficWatchRequest> topic() {
        return Objects.requireNonNull(topic);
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
