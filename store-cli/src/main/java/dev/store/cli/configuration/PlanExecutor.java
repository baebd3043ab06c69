package dev.store.cli.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewSubmitRequest;
import dev.store.api.v1.ReviewSubmitResponse;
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
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends the steps of a plan in order, directly or as change requests. Each step names the versions that the plan has seen, so it
 * never replaces a later change. A {@link TargetCheck} before and after the steps guards the rest of what the plan covers.
 */
final class PlanExecutor {
    private final Context context;
    private final PlanClient client;
    private final ConfigNamespace target;
    private final ChangePlan plan;
    private final Progress progress;
    private final Set<String> warned;
    private final List<ChangeRequest> awaiting = new ArrayList<>();
    private final List<Long> withdrawn = new ArrayList<>();
    private final List<ConfigOutcome> outcomes = new ArrayList<>();
    private long revision;
    private int applied;

    /** Receives the response to each direct write at once, because the next step may fail. */
    interface Listener {
        void written(ConfigApplyResponse response) throws IOException;
    }

    PlanExecutor(PlanClient client, ChangePlan plan) {
        this.context = client.context();
        this.client = client;
        this.target = client.target();
        this.plan = plan;
        this.warned = new HashSet<>(plan.warnings());
        this.progress = new Progress(context, plan.forApproval() == 0 ? "applied" : "applied or requested", (int)
                plan.changes().count());
    }

    void execute() throws IOException {
        execute(_ -> {});
    }

    void execute(Listener listener) throws IOException {
        Optional<TargetCheck> check = client.isImport() ? Optional.empty() : Optional.of(new TargetCheck(client, plan));
        check.ifPresent(TargetCheck::requireUnchanged);
        try {
            for (ChangePlan.Step step : plan.steps()) {
                if (step.kind().getWaits()) {
                    continue;
                }
                if (step.kind().getNeedsApproval()) {
                    submit(step.write());
                } else {
                    listener.written(apply(step));
                }
                progress.add(step.changes().size());
            }
            check.ifPresent(after -> after.requireApplied(outcomes));
        } catch (StoreException e) {
            if (revision == 0 && awaiting.isEmpty()) {
                throw e.code() != ErrorCode.VERSION_CONFLICT
                        ? e
                        : new LocalFailure(
                                e.code().name(),
                                "another writer has changed the target since the plan was made: " + e.getMessage(),
                                "Run the command again for a new plan.",
                                ExitCode.CONFLICT);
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
                .mapToInt(step -> step.changes().size())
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

    private ConfigApplyResponse apply(ChangePlan.Step step) {
        ConfigApplyResponse response = target.client()
                .unary(
                        ConfigGrpc.getApplyMethod(),
                        step.write().toBuilder()
                                .setOperation(OperationIds.next())
                                .build());
        warn(response.getWarningsList());
        revision = response.getHeader().getRevision();
        applied += step.changes().size();
        outcomes.addAll(response.getOutcomesList());
        return response;
    }

    private void submit(ConfigApplyRequest write) {
        ReviewSubmitResponse response = target.client()
                .unary(
                        ReviewGrpc.getSubmitMethod(),
                        ReviewSubmitRequest.newBuilder()
                                .setNamespace(target.name())
                                .setOperation(OperationIds.next())
                                .setChange(ReviewChange.newBuilder().setApply(write))
                                .setReplace(!client.isImport())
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

    /** The revision of the last direct write, or that of the plan if there was none. */
    long revision() {
        return revision == 0 ? plan.revision() : revision;
    }

    boolean hasRequests() {
        return !awaiting.isEmpty();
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
        requests(json.field("applied", applied).field("revision", revision));
    }

    /** Writes the submitted change requests into the current JSON object. */
    Json requests(Json json) {
        json.array("requests");
        awaiting.forEach(request -> RequestText.fields(json.object(), request).endObject());
        return json.endArray();
    }
}
