package dev.store.server.configuration.release.plan;

import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanComparison;
import dev.store.api.plan.PlanSource;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanRequest.Mode;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.api.v1.ConfigPlanStep;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.Release;
import dev.store.server.kernel.quota.Quotas;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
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
            items = ordered(items, revision);
        }
        return new MadePlan(caller.namespace(), source, summary.build(), items, draftsOnly);
    }

    /** Validates changes that the caller has found itself, and returns their steps. The source provides the contents. */
    public List<ConfigApplyRequest.Builder> steps(List<ConfigPlanItem> changes) {
        List<ConfigPlanItem> items = ordered(changes, context.records().reached());
        return PlanSteps.requests(source, items, summary.getStepsCount());
    }

    private List<ConfigPlanItem> ordered(List<ConfigPlanItem> items, long revision) {
        ConfigApplyRequest all = PlanSteps.requests(source, items, 1)
                .get(0)
                .setForce(options.getForce())
                .addAllAllow(options.getAllowList())
                .setAllowUnresolved(options.getAllowUnresolved())
                .build();
        Release release = mayWrite(all) ? new Release(context, caller, all, false) : null;
        if (release != null) {
            release.prepare().join();
        }
        try (KeyspaceView view = open(revision)) {
            ReferenceCheck references = context.references().check(caller, view).ofOwnDrafts();
            Map<EntryName, ConfigEntry> proposed = release == null ? Map.of() : release.validate(view, references);
            Predicate<EntryName> ruled = options.getRequest() || options.getOverride()
                    ? name -> options.getRequest()
                    : context.approvalRules(view, caller.namespace())::covers;
            Prerequisites prerequisites = release == null
                    ? null
                    : new Prerequisites(context.view(), new ConfigKeyspaceReader(view), references, source, proposed);
            Function<Boolean, PlanOrder> orders =
                    deletionsFirst -> new PlanOrder(caller.namespace(), source, items, ruled, deletionsFirst)
                            .divide(
                                    prerequisites,
                                    options.getForce() || options.getAllowList().contains(Harm.BROKEN_REFERENCES.id()));
            PlanOrder order = release != null && quotas.limitsStorage(caller.namespace())
                    ? withinQuota(orders, release.writes(view), view)
                    : orders.apply(false);
            List<ConfigPlanStep> steps = order.steps();
            summary.addAllSteps(steps);
            if (release != null) {
                summary.addAllWarnings(release.warnings());
            }

            return order.items(proposed);
        }
    }

    /** Fails unless every step fits into the quota, if necessary after the deletions have made room. */
    private PlanOrder withinQuota(
            Function<Boolean, PlanOrder> orders, Map<Boolean, Map<EntryName, List<TxnOp>>> writes, KeyspaceView view) {
        PlanOrder order = orders.apply(false);
        try {
            quotas.requireRoom(caller.namespace(), order.transactions(writes), view);
        } catch (StoreException e) {
            if (e.code() != ErrorCode.QUOTA_EXCEEDED) {
                throw e;
            }
            order = orders.apply(true);
            quotas.requireRoom(caller.namespace(), order.transactions(writes), view);
        }
        return order;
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
        return context.records()
                .reads()
                .open(ReadOptions.newBuilder()
                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                        .setAtLeastRevision(revision)
                        .build())
                .join();
    }
}
