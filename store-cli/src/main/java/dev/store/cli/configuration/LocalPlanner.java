package dev.store.cli.configuration;

import com.google.protobuf.MessageLite;
import dev.store.api.Limits;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanComparison;
import dev.store.api.plan.PlanSource;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanItem.Action;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanRequest.Mode;
import dev.store.api.v1.ConfigPlanStep;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSchemaChange;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigViolation;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewListRulesRequest;
import dev.store.api.v1.ReviewRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Makes the plan for a source that is too large for a member. It uses the server's comparison,
 * validates by dry runs, and writes the schemas, the entries and the deletions separately. It does not check references.
 */
final class LocalPlanner {
    /** A dry run of a schema reports at most this many violations. */
    private static final int REPORTED_VIOLATIONS = 100;

    private final ConfigNamespace target;
    private final ConfigPlanRequest options;
    private final ConfigApplyRequest template;
    private final PlanSource source;
    private final List<String> warnings = new ArrayList<>();
    /** The new schemas that content violates until the plan has replaced it. */
    private final Set<ConfigSchemaChange> forced = new HashSet<>();

    LocalPlanner(PlanClient client) {
        this.target = client.target();
        this.options = client.options();
        this.template = client.template();
        this.source = new PlanSource(client.source(), options.getPrune());
    }

    ChangePlan plan() {
        ConfigNamespace.Stored present = target.stored(source.groupsToRead(), false);
        present.entries().keySet().removeIf(name -> !source.covers(name));
        present.schemas().keySet().removeIf(name -> !source.covers(name));
        present.entries().replaceAll(this::revealed);
        PlanComparison comparison = new PlanComparison(source, present.entries(), present.schemas(), key -> false);
        List<ConfigPlanItem> items =
                comparison.items().stream().map(this::withDiff).toList();
        String id = comparison.id(target.name());
        List<ChangePlan.Step> steps = List.of();
        if (options.getMode() != Mode.MODE_COMPARE) {
            ConfigApplyRequest all = PlanSteps.requests(source, items, 1).get(0).build();
            validate(all);
            steps = steps(all, id);
        }
        return new ChangePlan(id, 0, items, comparison.unchanged(), steps, warnings);
    }

    /** A caller that may write a secret but not read it replaces it without a comparison. */
    private ConfigEntry revealed(String name, ConfigEntry entry) {
        try {
            return entry.getMasked() && source.mayChangeSecret(name) && source.draft(name) != null
                    ? target.get(entry.getKey(), entry.getVersion())
                    : entry;
        } catch (StoreException e) {
            if (e.code() != ErrorCode.PERMISSION_DENIED || options.getMode() == Mode.MODE_COMPARE) {
                throw e;
            }
            return entry;
        }
    }

    private ConfigPlanItem withDiff(ConfigPlanItem item) {
        ConfigDraft draft = source.draft(PlanSource.name(item.getKey()));
        return draft == null
                        || item.getSchema()
                        || item.getAction() != Action.ACTION_UPDATE
                        || item.getDraft().getSecret()
                ? item
                : item.toBuilder()
                        .setDiff(target.diff(item.getKey(), item.getExpected(), draft.getContent()))
                        .build();
    }

    private void validate(ConfigApplyRequest all) {
        Set<ConfigKey> changed = new HashSet<>();
        all.getDraftsList().forEach(draft -> changed.add(draft.getKey()));
        all.getDeletionsList().forEach(deletion -> changed.add(deletion.getKey()));
        try {
            all.getSchemasList().stream()
                    .filter(schema -> !schema.getSchema().isEmpty())
                    .forEach(schema -> validate(schema, changed, all));
            dryRun(all.getDraftsList(), all);
        } catch (StoreException e) {
            if (options.getMode() != Mode.MODE_DRY_RUN || e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            warnings.add("the plan was not validated: " + e.getMessage());
        }
    }

    private void validate(ConfigSchemaChange schema, Set<ConfigKey> changed, ConfigApplyRequest all) {
        List<ConfigViolation> violations = target.client()
                .unary(
                        ConfigGrpc.getSetSchemaMethod(),
                        setSchema(schema).setDryRun(true).build())
                .getViolationsList();
        if (violations.isEmpty()) {
            return;
        }
        forced.add(schema);
        Predicate<ConfigKey> stays = key -> !changed.contains(key);
        if (violations.size() >= REPORTED_VIOLATIONS
                || violations.stream().map(ConfigViolation::getKey).anyMatch(stays)) {
            dryRun(
                    target.read(Set.of(schema.getGroup()), true).entries.values().stream()
                            .filter(entry -> entry.isKnown() && covers(schema, entry.draft()))
                            .map(entry ->
                                    entry.draft().toBuilder().clearGuessedType().build())
                            .filter(draft -> stays.test(draft.getKey()))
                            .toList(),
                    all);
        }
    }

    private static boolean covers(ConfigSchemaChange schema, ConfigDraft draft) {
        return schema.getGroup().equals(draft.getKey().getGroup())
                && (schema.getName().isEmpty()
                        || schema.getName().equals(draft.getKey().getName()));
    }

    /** With new schemas, a batch might have no room for them, so each draft is sent alone. */
    private void dryRun(List<ConfigDraft> drafts, ConfigApplyRequest all) {
        for (List<ConfigDraft> batch : batches(drafts, all.getSchemasCount() > 0 ? 1 : Limits.CONFIG_RELEASE_ENTRIES)) {
            ConfigPublishRequest.Builder request = publish(batch)
                    .setDryRun(true)
                    // The target of a reference may be in another batch.
                    .addAllow(Harm.BROKEN_REFERENCES.id());
            all.getSchemasList().stream()
                    .filter(schema -> covers(schema, batch.get(0)))
                    .forEach(schema -> request.addAssumedSchemas(ConfigSchema.newBuilder()
                            .setGroup(schema.getGroup())
                            .setName(schema.getName())
                            .setSchema(schema.getSchema())));
            warnings.addAll(target.client()
                    .unary(ConfigGrpc.getPublishMethod(), request.build())
                    .getWarningsList());
        }
    }

    private List<ChangePlan.Step> steps(ConfigApplyRequest all, String id) {
        Set<String> ruled = options.getRequest() ? Set.of("") : options.getOverride() ? Set.of() : ruledGroups();
        List<ChangePlan.Step> steps = new ArrayList<>();
        for (boolean reviewed : new boolean[] {false, true}) {
            Predicate<String> groups = group -> reviewed == (ruled.contains("") || ruled.contains(group));
            ConfigPlanStep kind =
                    ConfigPlanStep.newBuilder().setNeedsApproval(reviewed).build();
            steps.addAll(writes(all, groups, kind, id));
        }
        return steps;
    }

    private List<ChangePlan.Step> writes(
            ConfigApplyRequest all, Predicate<String> groups, ConfigPlanStep kind, String id) {
        // The mark tells a later plan that it may replace the request.
        String comment = kind.getNeedsApproval()
                ? (template.getComment() + " [plan " + id + "]").strip()
                : template.getComment();
        List<ChangePlan.Step> writes = new ArrayList<>();
        ObjIntConsumer<ReviewChange.Builder> steps =
                (write, changes) -> writes.add(new ChangePlan.Step(write.build(), kind, changes));
        all.getSchemasList().stream()
                .filter(schema -> groups.test(schema.getGroup()))
                .forEach(schema -> steps.accept(write(schema, comment), 1));
        // Entries with placeholders come last, so that the entries that they refer to exist first.
        List<ConfigDraft> drafts = all.getDraftsList().stream()
                .filter(draft -> groups.test(draft.getKey().getGroup()))
                .sorted(Comparator.comparing(
                        draft -> draft.getContent().toStringUtf8().contains("${")))
                .toList();
        batches(drafts, Limits.CONFIG_RELEASE_ENTRIES)
                .forEach(batch -> steps.accept(
                        ReviewChange.newBuilder().setPublish(publish(batch).setComment(comment)), batch.size()));
        List<ConfigDeletion> deletions = all.getDeletionsList().stream()
                .filter(deletion -> groups.test(deletion.getKey().getGroup()))
                .toList();
        for (List<ConfigDeletion> batch : batches(deletions, Limits.CONFIG_RELEASE_ENTRIES)) {
            ConfigDeleteRequest.Builder request = ConfigDeleteRequest.newBuilder()
                    .setNamespace(target.name())
                    .addAllDeletions(batch)
                    .setAuthor(template.getAuthor())
                    .setComment(comment)
                    .setOverrideReason(template.getOverrideReason())
                    .addAllAllow(template.getAllowList());
            steps.accept(ReviewChange.newBuilder().setDelete(request), batch.size());
        }
        return writes;
    }

    private ReviewChange.Builder write(ConfigSchemaChange schema, String comment) {
        return schema.getSchema().isEmpty()
                ? ReviewChange.newBuilder()
                        .setDeleteSchema(ConfigDeleteSchemaRequest.newBuilder()
                                .setNamespace(target.name())
                                .setGroup(schema.getGroup())
                                .setName(schema.getName())
                                .setOverrideReason(template.getOverrideReason())
                                .setExpectedRevision(schema.getExpectedRevision()))
                : ReviewChange.newBuilder()
                        .setSetSchema(setSchema(schema).setComment(comment).setForce(forced.contains(schema)));
    }

    private ConfigSetSchemaRequest.Builder setSchema(ConfigSchemaChange schema) {
        return ConfigSetSchemaRequest.newBuilder()
                .setNamespace(target.name())
                .setGroup(schema.getGroup())
                .setName(schema.getName())
                .setSchema(schema.getSchema())
                .addAllAllow(template.getAllowList())
                .setAuthor(template.getAuthor())
                .setOverrideReason(template.getOverrideReason())
                .setExpectedRevision(schema.getExpectedRevision());
    }

    private ConfigPublishRequest.Builder publish(List<ConfigDraft> drafts) {
        return publish(target.name(), template, drafts);
    }

    static ConfigPublishRequest.Builder publish(
            String namespace, ConfigApplyRequest template, List<ConfigDraft> drafts) {
        return ConfigPublishRequest.newBuilder()
                .setNamespace(namespace)
                .addAllDrafts(drafts)
                .setAuthor(template.getAuthor())
                .setComment(template.getComment())
                .setOverrideReason(template.getOverrideReason())
                .addAllAllow(template.getAllowList())
                .setAllowUnknownServices(true);
    }

    /** An empty name stands for all groups. */
    private Set<String> ruledGroups() {
        ReviewListRulesRequest request =
                ReviewListRulesRequest.newBuilder().setNamespace(target.name()).build();
        return target.client().unary(ReviewGrpc.getListRulesMethod(), request).getRulesList().stream()
                .map(ReviewRule::getGroup)
                .collect(Collectors.toSet());
    }

    /** Splits drafts or deletions into lists that each fit into one request. */
    static <T extends MessageLite> List<List<T>> batches(List<T> all, int size) {
        List<List<T>> batches = new ArrayList<>();
        long bytes = 0;
        for (T item : all) {
            bytes += item.getSerializedSize();
            if (batches.isEmpty()
                    || batches.get(batches.size() - 1).size() == size
                    || bytes > PlanSteps.REQUEST_BYTES) {
                batches.add(new ArrayList<>());
                bytes = item.getSerializedSize();
            }
            batches.get(batches.size() - 1).add(item);
        }
        return batches;
    }
}
