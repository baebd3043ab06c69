package dev.store.server.service.configuration;

import dev.store.api.error.StoreException;
import dev.store.server.core.grpc.ResponseHeaders;
import dev.store.server.core.metrics.MetricsCollector;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.records.ContentRule;
import dev.store.server.core.records.ContentTrees;
import dev.store.server.core.records.RecordView;
import dev.store.server.core.records.Records;
import java.time.Duration;
import java.util.List;

/** The server module for application configuration. */
public final class ConfigModule implements ServerModule {
    /** The timeout for fetching the rollout status from another member. */
    private static final Duration SURVEY = Duration.ofSeconds(2);

    private final Subscriptions subscriptions = new Subscriptions();
    private final ConfigView view = new ConfigView(subscriptions);
    private final List<ContentRule> rules;

    /**
     * @param rules extra validation for the content of particular groups
     */
    public ConfigModule(List<ContentRule> rules) {
        this.rules = List.copyOf(rules);
    }

    /** Returns this module's content parser, for other modules to use. */
    public static ContentTrees trees() {
        return (group, name, type, content) -> Content.writtenTree(new EntryName("", group, name), type, content);
    }

    @Override
    public List<RecordView> views() {
        return List.of(view);
    }

    @Override
    public void open(ServerContext core, Ports ports) {
        ResponseHeaders headers = core.headers();
        Records records = core.records();
        ConfigParts parts = new ConfigParts(
                view,
                records,
                headers,
                core.reads().pool(),
                new Mutations(records),
                new Judge(view, rules, core.authorizer()),
                new Ages(view, core.reads(), System::currentTimeMillis),
                core.authorizer());
        ReceiptSurvey survey =
                new ReceiptSurvey(core.replica(), records, view, subscriptions, core.members()::channel, SURVEY);
        SubscriberParts subscribers = new SubscriberParts(
                view, subscriptions, records, headers, new JsonForms(), System::currentTimeMillis, core.quotas());
        ports.grpc()
                .add(new ConfigService(
                        parts, survey, subscribers, core.threads().watches()));
        ports.grpc().addInternal(survey);
    }

    @Override
    public void measure(MetricsCollector figures) {
        long entries = 0;
        long versions = 0;
        for (EntryState state : view.entries()) {
            entries += state.exists() ? 1 : 0;
            versions += state.record().getNewestVersion();
        }
        figures.gauge("store_config_entries", "Number of configuration entries, excluding deleted ones.", entries)
                .gauge(
                        "store_config_versions",
                        "Sum of the newest version numbers of all configuration entries.",
                        versions);
        subscriptions.measure(figures);
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        stop();
    }

    @Override
    public void stop() {
        subscriptions.stop();
    }
}
