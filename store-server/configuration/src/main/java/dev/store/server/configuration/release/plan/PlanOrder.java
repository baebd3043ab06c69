package dev.store.server.configuration.release.plan;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanSource;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanItem.Action;
import dev.store.api.v1.ConfigPlanStep;
import dev.store.api.v1.TxnOp;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.Effect;
import dev.store.server.configuration.release.Evaluation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the changes of a plan into steps, so that every step leaves a valid state.
 *
 * <p>A change is reviewed if a rule covers it, or if it is related to such a change by prerequisites or references. The other changes come
 * first, and are written directly. Related changes share a step whenever they fit into one.
 */
final class PlanOrder {
    /** The size of a change in a request, beyond its content and metadata. */
    private static final int CHANGE_BYTES = 300;

    private final List<ConfigPlanItem> items;
    /** The change of each item, by index; null for an item that changes nothing. */
    private final List<@Nullable Change> ofItems = new ArrayList<>();

    private final List<Change> changes = new ArrayList<>();
    private final List<ConfigPlanStep.Builder> steps = new ArrayList<>();
    /** The changes of the last step. */
    private final List<Change> last = new ArrayList<>();

    /** @param deletionsFirst whether deletions come as early as they can, to make room in a quota */
    PlanOrder(
            String namespace,
            PlanSource source,
            List<ConfigPlanItem> items,
            Predicate<EntryName> needsApproval,
            boolean deletionsFirst) {
        this.items = items;
        for (ConfigPlanItem item : items) {
            Change change = null;
            if (PlanSteps.isChange(item)) {
                EntryName name = EntryName.of(namespace, item.getKey());
                change = new Change(name, item, bytes(source, item), needsApproval.test(name));
                changes.add(change);
            }
            ofItems.add(change);
        }
        // An interrupted plan should rather have too much than too little.
        changes.sort(
                Comparator.comparing(change -> (change.item.getAction() == Action.ACTION_DELETE) != deletionsFirst));
    }

    private static int bytes(PlanSource source, ConfigPlanItem item) {
        String name = PlanSource.name(item.getKey());
        ConfigDraft draft = source.draft(name);
        ByteString content = item.getSchema() || draft == null ? source.schema(name) : draft.getContent();
        return CHANGE_BYTES + item.getDraft().getSerializedSize() + content.size();
    }

    /**
     * @param prerequisites null for a plan that was not validated
     * @param force whether references may break between two steps
     */
    PlanOrder divide(@Nullable Prerequisites prerequisites, boolean force) {
        boolean uniform =
                changes.stream().map(change -> change.needsApproval).distinct().count() == 1;
        if (prerequisites != null && !(uniform && fit(changes))) {
            prerequisites.link(changes);
        }
        List<List<Change>> atomic = atomicSets(force);
        ChangeGraph graph = new ChangeGraph(changes);
        List<List<Change>> related = graph.relatedSets();
        List<List<Change>> releases = graph.releases();
        Function<List<Change>, Stream<List<Change>>> intoRelated = splitter(releases, related);
        Function<List<Change>, Stream<List<Change>>> intoAtomic = splitter(related, atomic);
        for (boolean reviewed : new boolean[] {false, true}) {
            last.clear();
            releases.stream()
                    .filter(set -> set.stream().anyMatch(change -> change.needsApproval) == reviewed)
                    .flatMap(intoRelated)
                    .flatMap(intoAtomic)
                    .forEach(set -> add(set, reviewed));
        }
        return this;
    }

    /** No subscriber sees the steps of a staged release, so only its schemas must come first. It is approved as a whole. */
    PlanOrder divideStaged() {
        boolean reviewed = changes.stream().anyMatch(change -> change.needsApproval);
        changes.stream()
                .sorted(Comparator.comparing(change -> !change.item.getSchema()))
                .forEach(change -> add(List.of(change), reviewed));
        int limit = reviewed ? 1 : Limits.CONFIG_STAGED_STEPS;
        if (steps.size() > limit) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "a staged release" + (reviewed ? " that needs approval" : "") + " has at most "
                            + limit * Limits.CONFIG_STEP_CHANGES + " changes and "
                            + (long) limit * PlanSteps.REQUEST_BYTES + " bytes, and this plan has "
                            + changes.size() + " and "
                            + changes.stream().mapToLong(change -> change.bytes).sum()
                            + "; release a part at a time with --group");
        }
        return this;
    }

    /** Returns a function that replaces one of the sets with its parts if it does not fit into a step. */
    private static Function<List<Change>, Stream<List<Change>>> splitter(
            List<List<Change>> sets, List<List<Change>> parts) {
        Map<Change, Change> firstOfSet = new HashMap<>();
        sets.forEach(set -> set.forEach(change -> firstOfSet.put(change, set.get(0))));
        Map<Change, List<List<Change>>> partsOfFirst = new HashMap<>();
        parts.forEach(part -> partsOfFirst
                .computeIfAbsent(firstOfSet.get(part.get(0)), _ -> new ArrayList<>())
                .add(part));
        return set -> fit(set) ? Stream.of(set) : Objects.requireNonNull(partsOfFirst.get(set.get(0))).stream();
    }

    List<ConfigPlanStep> steps() {
        return steps.stream().map(ConfigPlanStep.Builder::build).toList();
    }

    /** Loosens the prerequisites until every atomic set fits into a step. */
    private List<List<Change>> atomicSets(boolean force) {
        while (true) {
            List<List<Change>> sets = new ChangeGraph(changes).atomicSets();
            List<List<Change>> tooLarge = sets.stream().filter(set -> !fit(set)).toList();
            if (tooLarge.isEmpty()) {
                return sets;
            }
            tooLarge.forEach(set -> loosen(set, force));
        }
    }

    private void loosen(List<Change> set, boolean force) {
        List<Change> schemas = set.stream()
                .filter(change ->
                        change.item.getSchema() && change.detach == null && !change.schemaPrerequisites.isEmpty())
                .toList();
        if (!schemas.isEmpty()) {
            schemas.forEach(this::detachFirst);
        } else if (force) {
            set.forEach(change -> change.referencePrerequisites.clear());
        } else {
            throw new StoreException(
                    ErrorCode.PLACEHOLDER_UNRESOLVED,
                    set.get(0).name + " and " + (set.size() - 1)
                            + " more entries refer to each other's old and new values,"
                            + " and do not fit into one step (expected: at most " + Limits.CONFIG_STEP_CHANGES
                            + " entries and " + PlanSteps.REQUEST_BYTES + " bytes; keep the old values in one release"
                            + " and remove them in the next, or pass --allow broken-references)");
        }
    }

    /** The old content violates the new schema and the new content the old one, so the entries change while there is none. */
    private void detachFirst(Change schema) {
        Change detach = new Change(schema.name, schema.item, CHANGE_BYTES, schema.needsApproval);
        for (Change entry : changes) {
            if (entry.schemaPrerequisites.remove(schema)) {
                entry.schemaPrerequisites.add(detach);
            }
        }
        schema.detach = detach;
        schema.schemaPrerequisites.add(detach);
        changes.add(detach);
    }

    private void add(List<Change> set, boolean reviewed) {
        // One request cannot both detach and attach a schema.
        boolean besideDetach = set.stream().anyMatch(change -> change.detach != null && last.contains(change.detach));
        int before = last.size();
        last.addAll(set);
        if (before == 0 || besideDetach || !fit(last)) {
            last.subList(0, before).clear();
            steps.add(ConfigPlanStep.newBuilder().setNeedsApproval(reviewed));
        }
        int step = steps.size() - 1;
        set.forEach(change -> change.step = step);
        if (reviewed
                && set.stream()
                        .flatMap(change -> change.prerequisites().stream())
                        .anyMatch(first -> first.step != step)) {
            steps.get(step).setWaits(true);
        }
    }

    private static boolean fit(List<Change> set) {
        return set.size() == 1
                || (set.size() <= Limits.CONFIG_STEP_CHANGES
                        && set.stream().mapToLong(change -> change.bytes).sum() <= PlanSteps.REQUEST_BYTES);
    }

    /** Divides the writes of the evaluated plan among the steps. */
    List<List<TxnOp>> transactions(Evaluation evaluation) {
        List<List<TxnOp>> transactions = new ArrayList<>();
        steps.forEach(step -> transactions.add(new ArrayList<>()));
        Map<List<Object>, Integer> stepOf = new HashMap<>();
        ofItems.stream()
                .filter(Objects::nonNull)
                .forEach(change -> stepOf.put(List.of(change.name, change.item.getSchema()), change.step));
        for (Effect effect : evaluation.effects()) {
            transactions
                    .get(stepOf.getOrDefault(List.of(effect.name(), effect instanceof Effect.Schema), 0))
                    .addAll(evaluation.operations(effect));
        }
        return transactions;
    }

    /** The items with their steps and new version numbers. */
    List<ConfigPlanItem> items(Map<EntryName, ConfigEntry> proposed) {
        List<ConfigPlanItem> ordered = new ArrayList<>(items);
        for (int i = 0; i < ordered.size(); i++) {
            Change change = ofItems.get(i);
            if (change == null) {
                continue;
            }
            ConfigPlanItem.Builder item = change.item.toBuilder().setStep(change.step);
            if (change.detach != null) {
                item.setDetachStep(change.detach.step)
                        .addDetails("is detached while its entries change, because they do not fit into one step");
            }
            ConfigEntry next = item.getSchema() ? null : proposed.get(change.name);
            ordered.set(
                    i, item.setNextVersion(next == null ? 0 : next.getVersion()).build());
        }
        return ordered;
    }
}
