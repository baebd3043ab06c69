package dev.store.cli.configuration;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanSource;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.command.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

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
        ConfigPlanRequest options = ConfigPlanRequest.newBuilder()
                .setMode(ConfigPlanRequest.Mode.MODE_COMPARE)
                .setPrune(true)
                .build();
        return new PlanClient(context, target, source, options, ConfigApplyRequest.getDefaultInstance());
    }

    /** Makes the plan, locally if the source is too large for the members. */
    ChangePlan plan() {
        return plan(plan -> plan, form -> new LocalPlanner(this).plan().withWrites(form));
    }

    /** @param otherwise plans if no member can, and must pass each of its writes through the given function */
    <T> T plan(Function<ChangePlan, T> fromServer, Function<UnaryOperator<ReviewChange>, T> otherwise) {
        while (true) {
            try {
                return fromServer.apply(exchange());
            } catch (StoreException e) {
                if (e.code() != ErrorCode.RESULT_TOO_LARGE) {
                    throw e;
                }
                if (!target.client().skipMember()) {
                    if (options.getMode() != ConfigPlanRequest.Mode.MODE_COMPARE) {
                        ContentWarnings.fromServer(
                                context,
                                List.of("references are checked only when each step is written: " + e.getMessage()));
                    }
                    return otherwise.apply(this::checked);
                }
            }
        }
    }

    /** A member that cannot hold the whole source still refuses each step that breaks a reference. */
    private ReviewChange checked(ReviewChange write) {
        if (!write.hasPublish() && !write.hasDelete()) {
            return write;
        }
        return ReviewChange.newBuilder()
                .setApply(template.toBuilder()
                        .setNamespace(target.name())
                        .addAllDrafts(write.getPublish().getDraftsList())
                        .addAllDeletions(write.getDelete().getDeletionsList()))
                .build();
    }

    private ChangePlan exchange() {
        List<ConfigSource> parts = parts();
        ConfigPlanRequest.Builder request = options.toBuilder()
                .setNamespace(target.name())
                .setForce(template.getForce())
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
                    return plan(response, items);
                }
                request.setOffset(items.size()).setPlanId(response.getPlanId());
            }
        }
        throw new StoreException(ErrorCode.OVERLOADED, "other large plans keep the members busy; try again later");
    }

    /** Divides the items of all the source's lists among parts that each fit into a request. */
    private List<ConfigSource> parts() {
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

    private ChangePlan plan(ConfigPlanResponse last, List<ConfigPlanItem> items) {
        List<ChangePlan.Step> steps = new ArrayList<>();
        if (last.getStepsCount() > 0) {
            int[] changes = new int[last.getStepsCount()];
            items.stream().filter(PlanSteps::isChange).forEach(item -> changes[item.getStep()]++);
            List<ConfigApplyRequest.Builder> requests =
                    PlanSteps.requests(new PlanSource(source, options.getPrune()), items, changes.length);
            for (int i = 0; i < changes.length; i++) {
                ConfigApplyRequest step = requests.get(i)
                        .mergeFrom(template)
                        .setNamespace(target.name())
                        .build();
                steps.add(new ChangePlan.Step(
                        ReviewChange.newBuilder().setApply(step).build(), last.getSteps(i), changes[i]));
            }
        }
        return new ChangePlan(
                last.getPlanId(),
                last.getHeader().getRevision(),
                items,
                last.getUnchanged(),
                steps,
                last.getWarningsList());
    }
}
