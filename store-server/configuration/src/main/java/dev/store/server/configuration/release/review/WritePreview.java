package dev.store.server.configuration.release.review;

import dev.store.api.configuration.Harm;
import dev.store.api.v1.ReviewHarm;
import dev.store.api.v1.ReviewPreviewResponse;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.configuration.release.ApprovalRules;
import dev.store.server.configuration.release.Effect;
import dev.store.server.configuration.release.Evaluation;
import dev.store.server.configuration.release.HarmCheck;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The dry run of a write. It reports the approval and the harms for which the write, or its change request, would be refused. */
record WritePreview(ReviewContext context, Caller caller, RequestedWrite write) {
    CompletableFuture<ReviewPreviewResponse> run() {
        write.validate(caller.namespace());
        return context.config().computeFresh(caller, this::evaluate);
    }

    private ReviewPreviewResponse evaluate(KeyspaceView view, long revision) {
        Evaluation trial =
                Evaluation.of(context.config(), caller, write.changes().allowingAll(), view, revision);
        ApprovalRules rules = context.config().approvalRules(view, caller.namespace());
        boolean needsApproval = !trial.ruled(rules).isEmpty();
        Map<Harm, Collection<String>> harms = new EnumMap<>(Harm.class);
        harms.putAll(trial.harms());
        List<String> bypasses =
                needsApproval ? new ReferenceWarnings(context.config(), caller, view).bypasses(write) : List.of();
        if (!bypasses.isEmpty()) {
            harms.put(Harm.UNREVIEWED_REFERENCES, bypasses);
        }
        ReviewPreviewResponse.Builder response = ReviewPreviewResponse.newBuilder()
                .setHeader(context.header(view.revision()))
                .setChanges(trial.changesAnything())
                .setNeedsApproval(needsApproval)
                .setExempt(!needsApproval
                        && trial.effects().stream()
                                .anyMatch(effect -> effect instanceof Effect.Step && rules.covers(effect.name())));
        harms.forEach((harm, descriptions) -> response.addHarms(ReviewHarm.newBuilder()
                .setId(harm.id())
                .addAllDescriptions(HarmCheck.shortened(List.copyOf(descriptions)))));
        trial.warnings().stream()
                .filter(warning -> harms.values().stream().noneMatch(all -> all.contains(warning)))
                .forEach(response::addWarnings);
        return response.build();
    }
}
