package dev.store.server.configuration.release;

import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.ReferenceIndex;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSet.Option;
import dev.store.server.configuration.release.OptimisticTxnRunner.Plan;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.read.Reads;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The one pipeline of all writes of configuration: each attempt evaluates the change set, checks the approval of its effects, and turns
 * them into a transaction. No other class writes a version, so no kind of write can escape a check.
 */
public final class ChangeSetWrite implements OptimisticTxnRunner.Change<Written> {
    /** The most drafts that are evaluated on an event loop. */
    private static final int BRIEF_DRAFTS = 4;

    private final ConfigContext context;
    private final Caller caller;
    private final ChangeSet changes;
    private final Clearance clearance;

    /** That of the latest attempt, which is the one that takes effect. Null if a retry has only found the result of an earlier call. */
    private volatile @Nullable Evaluation latest;

    public ChangeSetWrite(ConfigContext context, Caller caller, ChangeSet changes, Clearance clearance) {
        this.context = context;
        this.caller = caller;
        this.changes = changes;
        this.clearance = clearance;
    }

    @Override
    public CompletableFuture<Plan<Written>> plan(long revision) {
        Reads reads = context.records().reads();
        if (changes.has(Option.AGREED)) {
            // An abort must not wait behind other tenants' expensive writes.
            return reads.large(LocalRead.at(revision), view -> plan(view, revision, true));
        } else if (mayRefer()) {
            return compute();
        }
        // A transaction cannot depend on the cluster's version floors, so a new entry needs a linearizable read.
        boolean known = changes.edits().stream().allMatch(edit -> context.view().entry(edit.name()) != null);
        ReadOptions read = known ? LocalRead.at(revision) : ReadOptions.getDefaultInstance();
        Function<KeyspaceView, Optional<Plan<Written>>> local =
                view -> dependsOnMore(view) ? Optional.empty() : Optional.of(plan(view, revision, false));
        return (isExpensive() ? reads.compute(caller, read, local) : reads.brief(read, local))
                .thenCompose(
                        plan -> plan.map(CompletableFuture::completedFuture).orElseGet(this::compute));
    }

    private CompletableFuture<Plan<Written>> compute() {
        return context.computeFresh(caller, (view, revision) -> plan(view, revision, true));
    }

    /** False for the usual publication, which has no secrets, references or users, and so need not wait for current views. */
    private boolean mayRefer() {
        return changes.has(Option.PLANNED)
                || !changes.edits().stream()
                        .allMatch(edit -> edit instanceof Edit.Put put
                                && !put.draft().getSecret()
                                && !ReferenceIndex.mayRefer(put.draft().getContent()))
                || context.view()
                        .references()
                        .mayHaveUsers(
                                caller.namespace(),
                                changes.edits().stream().map(Edit::name).toList());
    }

    /** Whether the validation needs a turn on the work pool. */
    private boolean isExpensive() {
        return changes.edits().size() > BRIEF_DRAFTS
                || changes.edits().stream()
                        .anyMatch(edit -> edit instanceof Edit.Put put && isExpensive(put.name(), put.draft()));
    }

    private boolean isExpensive(EntryName name, ConfigDraft draft) {
        EntryState state = context.view().entry(name);
        ConfigType type = DraftFormats.wanted(DraftFormats.inherit(draft, state == null ? null : state.current()));
        return context.validator().isExpensive(name, type, draft.getContent());
    }

    /** Only the keyspace knows whether a deleted entry was secret, and whether an approval depends on references. */
    private boolean dependsOnMore(KeyspaceView view) {
        StoredRules rules = new StoredRules(view, caller.namespace());
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        return changes.edits().stream()
                .anyMatch(edit ->
                        stored.find(edit.name()).filter(ConfigRecord::getSecret).isPresent()
                                || (!rules.all().isEmpty()
                                        && !rules.includes(edit.name().group())));
    }

    private Plan<Written> plan(KeyspaceView view, long revision, boolean mayRefer) {
        Evaluation evaluation =
                Evaluation.of(new Attempt(context, caller, changes, view, revision, clearance.isApproval()), mayRefer);
        latest = evaluation;
        if (!evaluation.changesAnything()) {
            return Plan.unchanged(Written.unchanged(context.headers().at(view.revision()), evaluation));
        }
        return Plan.of(evaluation.transaction(changes.has(Option.AGREED) ? null : clearance.admit(ruled(evaluation))));
    }

    /** The targets that an approval rule covers. This member may lag, so the write fails if the rules have come to cover more. */
    private List<EntryName> ruled(Evaluation evaluation) {
        Attempt attempt = evaluation.attempt();
        ApprovalRules rules = context.approvalRules(attempt.view, caller.namespace());
        List<EntryName> ruled = evaluation.ruled(rules);
        rules.guard(attempt.command);
        return ruled;
    }

    @Override
    public CompletableFuture<?> committed(CommandResult result) {
        Evaluation evaluation = latest;
        return evaluation == null
                ? CompletableFuture.completedFuture(result)
                : EntryArchiver.after(context, evaluation.effects(), result.getRevision());
    }

    @Override
    public Written response(CommandResult result) {
        Evaluation evaluation = latest;
        audit(evaluation, result.getRevision());
        return Written.of(context.headers().at(result.getRevision()), result.getTxn(), evaluation);
    }

    private void audit(@Nullable Evaluation evaluation, long revision) {
        Authorizer authorizer = context.authorizer();
        String method = changes.method().getFullMethodName();
        // Every direct call of Apply and of SetSchema is audited anyway, and so is the approval of a schema.
        boolean audited = changes.has(Option.PLANNED)
                ? !clearance.isApproval()
                : changes.edits().stream().anyMatch(Edit::isSchema);
        if (!changes.allowed().isEmpty() && !audited) {
            authorizer.recordAdminAction(caller, method, changes.requestIn(caller.namespace()), revision);
        }
        clearance.committed(revision);
        if (evaluation == null) {
            return;
        }
        evaluation.attempt().harms.log(caller);
        for (Effect effect : evaluation.effects()) {
            EntryName name = effect.name();
            if (effect instanceof Effect.Version made
                    && made.before().record().getSecret()
                    && !made.version().getSecret()
                    && !made.version().getDeleted()) {
                authorizer.recordAdminAction(
                        caller,
                        SecretDrafts.PUBLISH,
                        ConfigPublishRequest.newBuilder()
                                .setNamespace(name.namespace())
                                .addDrafts(ConfigDraft.newBuilder()
                                        .setKey(name.toKey())
                                        .setPlain(true))
                                .build(),
                        revision);
            } else if (effect instanceof Effect.Schema schema && changes.has(Option.PLANNED)) {
                // The change of a schema has the same line, whichever call or approval makes it.
                MethodDescriptor<?, ?> direct =
                        schema.schema() == null ? ConfigGrpc.getDeleteSchemaMethod() : ConfigGrpc.getSetSchemaMethod();
                authorizer.recordAdminAction(
                        caller,
                        direct.getFullMethodName(),
                        ConfigSetSchemaRequest.newBuilder()
                                .setNamespace(name.namespace())
                                .setGroup(name.group())
                                .setName(name.name())
                                .build(),
                        revision);
            }
        }
    }
}
