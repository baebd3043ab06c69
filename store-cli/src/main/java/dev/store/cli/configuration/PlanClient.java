package dev.store.cli.configuration;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanSource;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.api.v1.ConfigSource;
import dev.store.cli.command.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Sends a source to a cluster, and reads the plan that it makes.
 *
 * @param options the mode and the options of the plan
 * @param template the fields that all steps share, such as the comment
 */
record PlanClient(
        Context context,
        ConfigNamespace target,
        ConfigSource source,
        ConfigPlanRequest options,
        ConfigApplyRequest template) {

    /** Behind a balancer, each member may ask for each part. */
    private static final int SENDS_PER_PART = 10;

    /** The options of a plan that only finds all differences. */
    static final ConfigPlanRequest COMPARE = ConfigPlanRequest.newBuilder()
            .setMode(ConfigPlanRequest.Mode.MODE_COMPARE)
            .setPrune(true)
            .build();

    /** Returns the options of a plan that the command will apply, or only show. */
    static ConfigPlanRequest options(ReviewOptions review, boolean dryRun, boolean prune) {
        return ConfigPlanRequest.newBuilder()
                .setMode(dryRun ? ConfigPlanRequest.Mode.MODE_DRY_RUN : ConfigPlanRequest.Mode.MODE_UNSPECIFIED)
                .setPrune(prune)
                .setRequest(review.isRequest())
                .setOverride(!review.overrideReason().isEmpty())
                .build();
    }

    /** Returns a client that only finds all differences. */
    static PlanClient comparing(Context context, ConfigNamespace target, ConfigSource source) {
        return new PlanClient(context, target, source, COMPARE, ConfigApplyRequest.getDefaultInstance());
    }

    /** Whether the source only publishes its entries. Its steps then replace any version, and promise nothing about the result. */
    boolean isImport() {
        return source.getDraftsOnly();
    }

    /** Has the cluster make the plan, in {@linkplain PlanRounds rounds} if the source is too large for a member. */
    ChangePlan plan() {
        return PlanRounds.plan(this);
    }

    /**
     * Uploads the source or a part of it, and reads its plan.
     *
     * @param kept selects the items that the result has
     */
    ChangePlan exchange(ConfigSource uploaded, ConfigPlanRequest uploadOptions, Predicate<ConfigPlanItem> kept) {
        List<ConfigSource> parts = parts(uploaded);
        ConfigPlanRequest.Builder request = uploadOptions.toBuilder()
                .setNamespace(target.name())
                .setForce(uploadOptions.getForce() || template.getForce())
                .addAllAllow(template.getAllowList())
                .setAllowUnresolved(template.getAllowUnresolved())
                .setUploadId(UUID.randomUUID().toString())
                .setParts(parts.size())
                .setSource(parts.get(0));
        List<ConfigPlanItem> items = new ArrayList<>();
        for (int sent = 0; sent < SENDS_PER_PART * parts.size(); ) {
            ConfigPlanResponse response = target.client().unary(ConfigGrpc.getPlanMethod(), request.build());
            request.clearSource();
            if (response.hasMissingPart()) {
                request.setPart(response.getMissingPart()).setSource(parts.get(response.getMissingPart()));
                sent++;
            } else if (!response.getPending()) {
                items.addAll(response.getItemsList());
                if (!response.getMore()) {
                    if (request.getStaged() && !response.getStaged()) {
                        // That member would give the changes to all subscribers at once.
                        throw new StoreException(
                                ErrorCode.NOT_READY,
                                "a member is too old for --stages (expected: a cluster whose members are all upgraded)");
                    }
                    return plan(uploaded, response, items.stream().filter(kept).toList());
                }
                request.setOffset(items.size()).setPlanId(response.getPlanId());
            }
        }
        throw new StoreException(ErrorCode.OVERLOADED, "other large plans keep the members busy; try again later");
    }

    /** Divides the items of all the source's lists among parts that each fit into a request. */
    private static List<ConfigSource> parts(ConfigSource source) {
        if (source.getSerializedSize() <= PlanSteps.REQUEST_BYTES) {
            return List.of(source);
        }
        List<ConfigSource.Builder> parts = new ArrayList<>();
        parts.add(ConfigSource.newBuilder().setDraftsOnly(source.getDraftsOnly()));
        long bytes = 0;
        for (FieldDescriptor field : ConfigSource.getDescriptor().getFields()) {
            for (Object item : field.isRepeated() ? (List<?>) source.getField(field) : List.of()) {
                int size = 8
                        + (item instanceof MessageLite message
                                ? message.getSerializedSize()
                                : item.toString().length());
                bytes += size;
                if (bytes > PlanSteps.REQUEST_BYTES) {
                    parts.add(ConfigSource.newBuilder());
                    bytes = size;
                }
                parts.get(parts.size() - 1).addRepeatedField(field, item);
            }
        }
        return parts.stream().map(ConfigSource.Builder::build).toList();
    }

    private ChangePlan plan(ConfigSource uploaded, ConfigPlanResponse last, List<ConfigPlanItem> items) {
        List<ChangePlan.Step> steps = new ArrayList<>();
        if (last.getStepsCount() > 0) {
            Map<Integer, List<ConfigPlanItem>> changes =
                    items.stream().filter(PlanSteps::isChange).collect(Collectors.groupingBy(ConfigPlanItem::getStep));
            List<ConfigApplyRequest.Builder> requests =
                    PlanSteps.requests(new PlanSource(uploaded, false), items, last.getStepsCount());
            for (int i = 0; i < requests.size(); i++) {
                ConfigApplyRequest.Builder step =
                        requests.get(i).mergeFrom(template).setNamespace(target.name());
                if (step.hasRelease()) {
                    step.getReleaseBuilder().setPlanId(last.getPlanId()).setSteps(requests.size());
                }
                if (isImport()) {
                    step.getDraftsBuilderList().forEach(ConfigDraft.Builder::clearExpectedVersion);
                }
                if (step.getDraftsCount() + step.getDeletionsCount() + step.getSchemasCount() > 0) {
                    steps.add(new ChangePlan.Step(step.build(), last.getSteps(i), changes.getOrDefault(i, List.of())));
                }
            }
        }
        return new ChangePlan(
                last.getPlanId(),
                last.getHeader().getRevision(),
                items,
                last.getUnchanged(),
                steps,
                last.getWarningsList(),
                last.getRelease());
    }
}
