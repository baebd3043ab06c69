package dev.store.server.configuration.release.plan;

import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanSource;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanRequest.Mode;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSet;
import dev.store.server.configuration.release.ChangeSets;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.Evaluation;
import dev.store.server.kernel.quota.Quotas;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Makes one plan: it compares, validates the resulting state as a single release, and orders the changes. It blocks. */
public final class Planner {
    private static final String METHOD = ConfigGrpc.getPlanMethod().getFullMethodName();

    private final ConfigContext context;
    private final Quotas quotas;
    private final Caller caller;
    private final ConfigPlanRequest options;
    private final boolean draftsOnly;
    private final PlanSource source;
    private final ConfigPlanResponse.Builder summary = ConfigPlanResponse.newBuilder();

    public Planner(
            ConfigContext context, Quotas quotas, Caller caller, ConfigPlanRequest options, List<ConfigSource> parts) {
        this.quotas = quotas;
        this.context = context;
        this.caller = caller;
        this.options = options;
        ConfigSource.Builder whole = ConfigSource.newBuilder();
        parts.forEach(whole::mergeFrom);
        this.draftsOnly = whole.getDraftsOnly();
        this.source = new PlanSource(validated(whole.build()), options.getPrune());
    }

    private ConfigSource validated(ConfigSource whole) {
        Stream.of(whole.getDraftsList(), whole.getWithheldList())
                .flatMap(List::stream)
                .forEach(draft -> ConfigRequests.entry(caller.namespace(), draft.getKey()));
        Stream.of(whole.getSelectedEntriesList(), whole.getNamedSecretsList())
                .flatMap(List::stream)
                .forEach(key -> ConfigRequests.entry(caller.namespace(), key));
        Stream.<List<String>>of(whole.getScopeList(), whole.getSelectedGroupsList())
                .flatMap(List::stream)
                .forEach(group -> ConfigRequests.name("group", group));
        for (ConfigDraft draft : whole.getDraftsList()) {
            try {
                // A copy of a stored entry has both its guess and the format that the guess has led to.
                ConfigRequests.draft(
                        draft.getType() == draft.getGuessedType()
                                ? draft.toBuilder().clearType().build()
                                : draft);
                if (draft.getPlain()) {
                    throw ConfigRequests.invalid("plain", "true", "false in a plan; publish that entry by itself");
                }
            } catch (StoreException e) {
                throw new StoreException(e.code(), PlanSource.name(draft.getKey()) + ": " + e.getMessage());
            }
        }
        for (ConfigSchema schema : whole.getSchemasList()) {
            EntryName target = ConfigRequests.entryOrGroup(caller.namespace(), schema.getGroup(), schema.getName());
            ConfigRequests.schema(schema.getSchema());
            if (schema.getSchema().isEmpty()) {
                throw new StoreException(
                        ErrorCode.SCHEMA_MALFORMED, "schema of " + target + ": empty (expected: a JSON Schema)");
            }
        }
        return whole;
    }

    MadePlan plan() {
        if (options.getStaged()) {
            context.requireStagedReleases();
            summary.setStaged(true);
        }
        long revision =
                context.records().fresh(ReadOptions.getDefaultInstance()).join();
        PlanComparison comparison;
        try (KeyspaceView view = open(revision)) {
            comparison = new PresentState(context, caller, source, new ConfigKeyspaceReader(view))
                    .compare(draftsOnly, options.getMode() == Mode.MODE_COMPARE);
        }
        summary.setHeader(context.headers().at(revision))
                .setPlanId(comparison.id(caller.namespace()))
                .setUnchanged(comparison.unchanged());
        List<ConfigPlanItem> items = comparison.items();
        if (options.getMode() != Mode.MODE_COMPARE && items.stream().anyMatch(PlanSteps::isChange)) {
            items = ordered(items, revision, UnaryOperator.identity());
        }
        return new MadePlan(caller.namespace(), source, summary.build(), items, draftsOnly);
    }

    /**
     * Validates changes that the caller has found itself, and returns their steps. The source provides the contents.
     *
     * @param form adds what the caller will add to the change set of each step
     */
    public List<ConfigApplyRequest.Builder> steps(List<ConfigPlanItem> changes, UnaryOperator<ChangeSet> form) {
        List<ConfigPlanItem> items = ordered(changes, context.records().reached(), form);
        return PlanSteps.requests(source, items, summary.getStepsCount());
    }

    private List<ConfigPlanItem> ordered(List<ConfigPlanItem> items, long revision, UnaryOperator<ChangeSet> form) {
        ConfigApplyRequest.Builder all = PlanSteps.requests(source, items, 1)
                .get(0)
                .setForce(options.getForce())
                .addAllAllow(options.getAllowList())
                .setAllowUnresolved(options.getAllowUnresolved());
        if (options.getStaged()) {
            all.getReleaseBuilder().setSteps(1);
        }
        boolean validates = mayWrite(all.build());
        try (KeyspaceView view = open(revision)) {
            // The entries of a release that already has this plan cannot be changed again.
            Evaluation evaluation = validates && !findRelease(items, new ConfigKeyspaceReader(view))
                    ? Evaluation.of(
                            context,
                            caller,
                            form.apply(ChangeSets.plan(caller.namespace(), all.build())),
                            view,
                            revision)
                    : null;
            Predicate<EntryName> ruled = options.getRequest() || options.getOverride() || summary.getRelease() != 0
                    ? name -> options.getRequest() && summary.getRelease() == 0
                    : context.approvalRules(view, caller.namespace())::covers;
            Function<Boolean, PlanOrder> orders =
                    deletionsFirst -> new PlanOrder(caller.namespace(), source, items, ruled, deletionsFirst);
            PlanOrder order;
            if (options.getStaged()) {
                order = orders.apply(false).divideStaged();
            } else {
                Prerequisites prerequisites = evaluation == null
                        ? null
                        : new Prerequisites(
                                context.view(),
                                new ConfigKeyspaceReader(view),
                                evaluation.referenceCheck(),
                                source,
                                evaluation.versions());
                boolean force = options.getForce() || options.getAllowList().contains(Harm.BROKEN_REFERENCES.id());
                order = orders.apply(false).divide(prerequisites, force);
                if (evaluation != null && lackOfRoom(order, evaluation, view).isPresent()) {
                    order = orders.apply(true).divide(prerequisites, force);
                }
            }
            summary.addAllSteps(order.steps());
            if (evaluation == null) {
                return order.items(Map.of());
            }
            lackOfRoom(order, evaluation, view).ifPresent(error -> {
                throw error;
            });
            summary.addAllWarnings(evaluation.warnings());
            return order.items(evaluation.versions());
        }
    }

    /** Looks for the unfinished release that has this plan. The plan's id does not cover secrets, so these are compared where the caller may. */
    private boolean findRelease(List<ConfigPlanItem> items, ConfigKeyspaceReader stored) {
        boolean same = options.getStaged()
                && items.stream().filter(item -> item.getDraft().getSecret()).allMatch(item -> {
                    EntryName name = EntryName.of(caller.namespace(), item.getKey());
                    ConfigDraft draft = source.draft(name.toString());
                    long canary =
                            stored.find(name).map(ConfigRecord::getGrayVersion).orElse(0L);
                    return draft == null
                            || canary == 0
                            || !context.secrets().mayReveal(caller, name)
                            || context.secrets()
                                    .hasContent(name, stored.sealedContent(name, canary), draft.getContent());
                });
        context.view().releases().in(caller.namespace()).stream()
                .filter(release -> same
                        && !summary.getPlanId().isEmpty()
                        && release.value().getPlanId().equals(summary.getPlanId()))
                .forEach(release -> summary.setRelease(release.value().getId()));
        return summary.getRelease() != 0;
    }

    /** The error if a step does not fit into the quota. */
    private Optional<StoreException> lackOfRoom(PlanOrder order, Evaluation evaluation, KeyspaceView view) {
        try {
            if (quotas.limitsStorage(caller.namespace())) {
                quotas.requireRoom(caller.namespace(), order.transactions(evaluation), view);
            }
            return Optional.empty();
        } catch (StoreException e) {
            if (e.code() != ErrorCode.QUOTA_EXCEEDED) {
                throw e;
            }
            return Optional.of(e);
        }
    }

    /** A job that only detects drift should need no permission to write. Its plan is not validated. */
    private boolean mayWrite(ConfigApplyRequest all) {
        Stream<RequiredPermission> needed = ConfigPermissions.ofChanges(caller.namespace(), all);
        if (options.getMode() != Mode.MODE_DRY_RUN) {
            needed.forEach(permission -> context.authorizer().require(caller, METHOD, permission));
            return true;
        }
        try {
            needed.forEach(context.authorizer().permissions(caller)::require);
            return true;
        } catch (StoreException e) {
            summary.addWarnings("the plan was not validated: " + e.getMessage());
            return false;
        }
    }

    private KeyspaceView open(long revision) {
        return context.records().reads().open(LocalRead.at(revision)).join();
    }
}
