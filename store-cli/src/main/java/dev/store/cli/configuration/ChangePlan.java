package dev.store.cli.configuration;

import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanItem.Action;
import dev.store.api.v1.ConfigPlanStep;
import java.util.List;
import java.util.stream.Stream;

/**
 * A plan that a cluster has made for a source.
 *
 * @param revision at which the cluster compared
 * @param release the unfinished staged release that has this plan; 0 if there is none
 */
record ChangePlan(
        String id,
        long revision,
        List<ConfigPlanItem> items,
        int unchanged,
        List<Step> steps,
        List<String> warnings,
        long release) {

    /**
     * One write, which is sent directly or as a change request.
     *
     * @param changes the items that it completes
     */
    record Step(ConfigApplyRequest write, ConfigPlanStep kind, List<ConfigPlanItem> changes) {}

    /** The changed entries and schemas. */
    Stream<ConfigPlanItem> changes() {
        return items.stream().filter(PlanSteps::isChange);
    }

    List<ConfigPlanItem> ignored() {
        return items.stream()
                .filter(item -> item.getAction() == Action.ACTION_IGNORE)
                .toList();
    }

    boolean isEmpty() {
        return changes().findAny().isEmpty();
    }

    long count(Action action) {
        return items.stream().filter(item -> item.getAction() == action).count();
    }

    /** Counts the changes that take effect only after an approval. */
    int forApproval() {
        return steps.stream()
                .filter(step -> step.kind.getNeedsApproval())
                .mapToInt(step -> step.changes.size())
                .sum();
    }

    String counts() {
        return count(Action.ACTION_CREATE) + " to create, " + count(Action.ACTION_UPDATE) + " to update, "
                + count(Action.ACTION_DELETE) + " to delete, " + unchanged + " unchanged"
                + (forApproval() == 0 ? "" : "; " + forApproval() + " for approval");
    }

    /** The effect on each entry that the source has, as a dry run of a publication reports it. */
    List<ConfigOutcome> outcomes() {
        return items.stream()
                .filter(item -> item.hasDraft() && item.getAction() != Action.ACTION_DELETE)
                .map(item -> ConfigOutcome.newBuilder()
                        .setKey(item.getKey())
                        .setChanged(PlanSteps.isChange(item))
                        .setPreviousVersion(item.getExpected())
                        .setVersion(PlanSteps.isChange(item) ? item.getNextVersion() : item.getExpected())
                        .setDiff(
                                PlanSteps.isChange(item) && item.getDraft().getSecret()
                                        ? "@@ the content is secret @@\n"
                                        : item.getDiff())
                        .build())
                .toList();
    }
}
