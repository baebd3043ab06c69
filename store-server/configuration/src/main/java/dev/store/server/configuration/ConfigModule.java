package dev.store.server.configuration;

import dev.store.api.error.StoreException;
import dev.store.api.plan.HealthGate;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.JsonCache;
import dev.store.server.configuration.content.reference.References;
import dev.store.server.configuration.content.rules.ContentRule;
import dev.store.server.configuration.content.rules.ContentTrees;
import dev.store.server.configuration.content.secret.KeyManager;
import dev.store.server.configuration.content.secret.KeyringView;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.delivery.ChangeEncoder;
import dev.store.server.configuration.delivery.ConfigDelivery;
import dev.store.server.configuration.delivery.InstanceHealth;
import dev.store.server.configuration.delivery.InstanceVersions;
import dev.store.server.configuration.delivery.RolloutStatusCollector;
import dev.store.server.configuration.delivery.SharedResolutions;
import dev.store.server.configuration.delivery.SubscriberContext;
import dev.store.server.configuration.delivery.Subscriptions;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.AutoAbort;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.CopiedGroups;
import dev.store.server.configuration.release.DraftFormats;
import dev.store.server.configuration.release.OptimisticTxnRunner;
import dev.store.server.configuration.release.PublishValidator;
import dev.store.server.configuration.release.ReferenceAudit;
import dev.store.server.configuration.release.StoredContentCheck;
import dev.store.server.configuration.release.VersionExpiry;
import dev.store.server.configuration.release.plan.PlanService;
import dev.store.server.configuration.release.review.OpenRequests;
import dev.store.server.configuration.release.review.ReviewService;
import dev.store.server.configuration.release.staged.ReleaseController;
import dev.store.server.configuration.upkeep.RetentionJob;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.concurrent.RetentionClock;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.Records;
import dev.store.server.kernel.subscription.Topic;
import dev.store.server.keys.access.AccessModule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The server module for application configuration. */
public final class ConfigModule implements ServerModule {
    /** The timeout for fetching the rollout status from another member. */
    private static final Duration ROLLOUT_STATUS_TIMEOUT = Duration.ofSeconds(2);

    /** How soon a resolving subscriber gets an entry after it was granted a missing permission. */
    private static final Duration PERMISSION_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Subscriptions subscriptions = new Subscriptions();
    private final ConfigView view = new ConfigView(subscriptions);
    private final KeyringView keyring = new KeyringView();
    private final OpenRequests openRequests = new OpenRequests();
    private final List<ContentRule> rules = new ArrayList<>();
    private final AccessModule access;
    private final DiscoveryModule discovery;
    private @Nullable ConfigContext shared;
    private @Nullable SubscriberContext subscriberContext;
    private volatile @Nullable KeyManager keys;
    private @Nullable AutoAbort autoAbort;
    private @Nullable RetentionJob retention;
    private @Nullable PlanService plans;

    public ConfigModule(DiscoveryModule discovery, AccessModule access) {
        this.discovery = discovery;
        this.access = access;
    }

    /** Adds the validation of a group whose content another feature interprets. Call it before the module opens. */
    public void addRule(ContentRule rule) {
        rules.add(rule);
    }

    /** What the calls of this module share. Available once the module is open. */
    public ConfigContext context() {
        return Objects.requireNonNull(shared);
    }

    /** What the subscribers of this member share. Available once the module is open. */
    public SubscriberContext subscribers() {
        return Objects.requireNonNull(subscriberContext);
    }

    /** The versions that the instances of services run. */
    public InstanceVersions instanceVersions() {
        return new InstanceVersions(subscriptions, view);
    }

    /** Returns this module's content parser, for other modules to use. */
    public static ContentTrees trees() {
        return (group, name, type, content) ->
                ContentParser.verbatimTree(new EntryName("", group, name), type, content);
    }

    @Override
    public List<RecordView> views() {
        return List.of(view, keyring, openRequests);
    }

    @Override
    public void open(ServerContext serverContext, Ports ports) {
        PublishValidator validator = new PublishValidator(view, rules, serverContext.authorizer());
        KeyManager manager = new KeyManager(serverContext, keyring);
        keys = manager;
        manager.start();
        ports.grpc().addInternal(manager);
        Secrets secrets = new Secrets(manager, serverContext.authorizer());

        ConfigContext context = context(serverContext, validator, secrets);
        shared = context;
        autoAbort = new AutoAbort(context);
        subscriptions.onRejection(autoAbort::rejected);
        RetentionClock clock = serverContext.threads().retentionClock();
        retention = new RetentionJob(serverContext.replica(), clock::nanoTime, serverContext.clock());
        serverContext.threads().every(serverContext.settings().history().checkInterval(), "retention", retention::tick);
        serve(serverContext, ports, context, manager);
    }

    private ConfigContext context(ServerContext serverContext, PublishValidator validator, Secrets secrets) {
        Records records = serverContext.records();
        References references = new References(view.references(), records, secrets, serverContext.authorizer());
        CopiedGroups copied = new CopiedGroups(discovery.regions());
        return new ConfigContext(
                view,
                records,
                serverContext.headers(),
                serverContext.reads().pool(),
                new OptimisticTxnRunner(records),
                validator,
                new DraftFormats(validator),
                new VersionExpiry(view, serverContext.clock()),
                serverContext.authorizer(),
                secrets,
                references,
                copied,
                serverContext.replica()::featureLevel);
    }

    private void serve(ServerContext serverContext, Ports ports, ConfigContext context, KeyManager manager) {
        ResponseHeaders headers = serverContext.headers();
        Records records = serverContext.records();
        StoredContentCheck stored = new StoredContentCheck(context, rules);
        access.checkBeforeEnforcing(stored::requireEnforceable);
        serverContext
                .statusReporter()
                .reportDataProblems(
                        caller -> stored.problems(caller)
                                .thenApply(found -> Stream.concat(found.stream(), AutoAbort.problems(context, caller))
                                        .toList()),
                        stored::isComplete);
        serverContext.statusReporter().reportReferences(caller -> ReferenceAudit.report(context, caller));
        RolloutStatusCollector rolloutStatus = new RolloutStatusCollector(
                serverContext.replica(),
                records,
                view,
                subscriptions,
                new InstanceHealth(discovery.view()),
                serverContext.members()::channel,
                ROLLOUT_STATUS_TIMEOUT);
        ReleaseController releases =
                new ReleaseController(context, serverContext.replica(), rolloutStatus, HealthGate.GRACE);
        subscriptions.onRejection(releases::rejected);
        serverContext.threads().every(ReleaseController.INTERVAL, "staged-releases", releases::tick);
        serverContext
                .threads()
                .every(
                        PERMISSION_CHECK_INTERVAL,
                        "denied-placeholders",
                        () -> subscriptions.retryDenied(
                                serverContext.authorizer().table()));
        JsonCache json = new JsonCache();
        SubscriberContext subscribers = new SubscriberContext(
                view,
                subscriptions,
                records,
                headers,
                json,
                new ChangeEncoder(json),
                new SharedResolutions(),
                System::currentTimeMillis,
                serverContext.quotas(),
                context.secrets(),
                serverContext.authorizer());
        ports.grpc()
                .add(new ConfigService(
                        context,
                        rolloutStatus,
                        subscribers,
                        manager,
                        serverContext.threads().watches(),
                        openPlans(serverContext, context)));
        ports.grpc().addInternal(rolloutStatus);
        ports.grpc().add(new ReviewService(context));
        addTopic(ports, subscribers);
        subscriberContext = subscribers;
    }

    private static void addTopic(Ports ports, SubscriberContext subscribers) {
        // A multiplexed stream is stopped as a whole, by its own module.
        ports.topics()
                .add(
                        SubscriptionCommand.CommandCase.CONFIG,
                        new Topic<>(
                                command -> ConfigSubscribeRequest.newBuilder()
                                        .setStart(command.getConfig())
                                        .build(),
                                request -> request.getStart().getNamespace(),
                                ConfigGrpc.getSubscribeMethod(),
                                ConfigPermissions.SUBSCRIBE,
                                (caller, request, stream) ->
                                        new ConfigDelivery(subscribers, caller, request.getStart(), stream, () -> {})));
    }

    private PlanService openPlans(ServerContext serverContext, ConfigContext context) {
        PlanService opened = new PlanService(context, serverContext.quotas());
        serverContext.threads().every(Duration.ofSeconds(10), "plan-expiry", opened::expire);
        plans = opened;
        return opened;
    }

    @Override
    public void measure(MetricsCollector metrics) {
        long entries = 0;
        long versions = 0;
        for (EntryState state : view.entries()) {
            entries += state.exists() ? 1 : 0;
            versions += state.record().getNewestVersion();
        }
        metrics.gauge("store_config_entries", "Number of configuration entries, excluding deleted ones.", entries)
                .gauge(
                        "store_config_versions",
                        "Sum of the newest version numbers of all configuration entries, excluding deleted ones.",
                        versions);
        subscriptions.measure(metrics);
        openRequests.measure(metrics, System.currentTimeMillis());
    }

    @Override
    public List<String> problems() {
        KeyManager manager = keys;
        return manager == null ? List.of() : manager.problems();
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        subscriptions.stop();
    }

    @Override
    public void stop() {
        if (autoAbort != null) {
            autoAbort.stop();
        }
        subscriptions.stop();
    }

    @Override
    public void close() {
        if (plans != null) {
            plans.close();
        }
        if (retention != null) {
            retention.close();
        }
    }
}
