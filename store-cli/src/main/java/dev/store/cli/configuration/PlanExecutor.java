package dev.store.cli.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewSubmitRequest;
import dev.store.api.v1.ReviewSubmitResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends the steps of a plan in order, directly or as change requests. Each step names the versions that the plan has seen, so it
 * never replaces a later change.
 */
final class PlanExecutor {
    private final Context context;
    private final ConfigNamespace target;
    private final ChangePlan plan;
    private final Progress progress;
    private final Set<String> warned;
    private final List<ChangeRequest> awaiting = new ArrayList<>();
    private final List<Long> withdrawn = new ArrayList<>();
    private long revision;
    private int applied;

    PlanExecutor(Context context, ConfigNamespace target, ChangePlan plan) {
        this.context = context;
        this.target = target;
        this.plan = plan;
        this.warned = new HashSet<>(plan.warnings());
        this.progress = new Progress(context, plan.forApproval() == 0 ? "applied" : "applied or requested", (int)
                plan.changes().count());
    }

    /** Fails if the target has changed, so that a plan of several steps does not stop halfway for a known conflict. */
    static void requireCurrent(PlanClient client, ChangePlan plan) {
        if (plan.steps().size() > 1 && !client.plan().id().equals(plan.id())) {
            throw new LocalFailure(
                    ErrorCode.VERSION_CONFLICT.name(),
                    client.target().title() + " has changed since the plan was made",
                    "Nothing was changed. Run the command again for a new plan.",
                    ExitCode.CONFLICT);
        }
    }

    void execute() {
        try {
            for (ChangePlan.Step step : plan.steps()) {
                if (step.kind().getWaits()) {
                    continue;
                }
                if (step.kind().getNeedsApproval()) {
                    submit(step.write());
                } else {
                    ConfigApplyResponse response = send(target.client(), step.write());
                    warn(response.getWarningsList());
                    revision = response.getHeader().getRevision();
                    applied += step.changes();
                }
                progress.add(step.changes());
            }
        } catch (StoreException e) {
            if (revision == 0 && awaiting.isEmpty()) {
                throw e;
            }
            throw new LocalFailure(
                    e.code().name(),
                    "at least " + progress.done() + " of " + plan.changes().count()
                            + " changes were made or requested before this error: " + e.getMessage(),
                    "Run the command again for a plan of the remaining changes"
                            + (awaiting.isEmpty() ? "." : ", after the approval of the open requests.")
                            + detached(),
                    ExitCode.UNKNOWN);
        }
    }

    private String detached() {
        return plan.changes()
                .filter(ConfigPlanItem::hasDetachStep)
                .map(item -> " Until then, the " + PlanPrinter.name(item) + " may be detached.")
                .collect(Collectors.joining());
    }

    /** Fails if steps were left out because they depend on a request. Call it after the result is printed. */
    static void requireNothingWaits(ChangePlan plan) {
        int waiting = plan.steps().stream()
                .filter(step -> step.kind().getWaits())
                .mapToInt(ChangePlan.Step::changes)
                .sum();
        if (waiting > 0) {
            throw new LocalFailure(
                    ErrorCode.APPROVAL_REQUIRED.name(),
                    Text.count(waiting, "change depends", "changes depend")
                            + " on a request that awaits approval, and cannot be submitted yet",
                    "Run the command again after the approval.",
                    ExitCode.UNKNOWN);
        }
    }

    /** Makes one write. The other kinds than {@code apply} are for {@link LocalPlanner}. */
    static ConfigApplyResponse send(BlockingClient client, ReviewChange write) {
        OperationId operation = OperationIds.next();
        ConfigApplyResponse.Builder result = ConfigApplyResponse.newBuilder();
        if (write.hasApply()) {
            ConfigApplyRequest.Builder request = write.getApply().toBuilder();
            return client.unary(
                    ConfigGrpc.getApplyMethod(), request.setOperation(operation).build());
        } else if (write.hasPublish()) {
            ConfigPublishRequest.Builder request = write.getPublish().toBuilder();
            ConfigPublishResponse response = client.unary(
                    ConfigGrpc.getPublishMethod(),
                    request.setOperation(operation).build());
            result.setHeader(response.getHeader()).addAllOutcomes(response.getOutcomesList());
        } else if (write.hasDelete()) {
            ConfigDeleteResponse response = client.unary(
                    ConfigGrpc.getDeleteMethod(),
                    write.getDelete().toBuilder().setOperation(operation).build());
            result.setHeader(response.getHeader()).addAllWarnings(response.getWarningsList());
        } else if (write.hasSetSchema()) {
            ConfigSetSchemaRequest request =
                    write.getSetSchema().toBuilder().setOperation(operation).build();
            result.setHeader(
                    client.unary(ConfigGrpc.getSetSchemaMethod(), request).getHeader());
        } else {
            ConfigDeleteSchemaRequest request =
                    write.getDeleteSchema().toBuilder().setOperation(operation).build();
            result.setHeader(
                    client.unary(ConfigGrpc.getDeleteSchemaMethod(), request).getHeader());
        }
        return result.build();
    }

    private void submit(ReviewChange write) {
        ReviewSubmitResponse response = target.client()
                .unary(
                        ReviewGrpc.getSubmitMethod(),
                        ReviewSubmitRequest.newBuilder()
                                .setNamespace(target.name())
                                .setOperation(OperationIds.next())
                                .setChange(write)
                                .setReplace(true)
                                .build());
        warn(response.getWarningsList());
        withdrawn.addAll(response.getWithdrawnList());
        if (response.hasRequest()) {
            awaiting.add(response.getRequest());
        }
    }

    private void warn(List<String> warnings) {
        ContentWarnings.fromServer(
                context, warnings.stream().filter(warned::add).toList());
    }

    void print() throws IOException {
        if (applied > 0) {
            context.println("applied " + Text.count(applied, "change", "changes") + ", revision " + revision);
        }
        for (long id : withdrawn) {
            context.println("request " + id + " was withdrawn, because this plan replaces it");
        }
        for (ChangeRequest request : awaiting) {
            context.println(
                    "request " + request.getId() + " awaits approval: " + RequestText.change(request, target.name()));
        }
    }

    /** Writes the result into the current JSON object. */
    void fields(Json json) {
        json.field("applied", applied).field("revision", revision).array("requests");
        awaiting.forEach(request -> RequestText.fields(json.object(), request).endObject());
        json.endArray();
    }
}
