package dev.store.server.configuration.release.staged;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigReleaseChange;
import dev.store.api.v1.KeyValue;
import dev.store.raft.Caller;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSet;
import dev.store.server.configuration.release.ChangeSetWrite;
import dev.store.server.configuration.release.ChangeSets;
import dev.store.server.configuration.release.Clearance;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.Edit;
import dev.store.server.configuration.release.OptimisticTxnRunner;
import dev.store.server.configuration.release.OptimisticTxnRunner.Plan;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Writes the state of staged releases. Each write is conditional on the state that it was derived from. */
public record ReleaseRecords(ConfigContext context) {
    static final Caller JOB = Caller.job("canary");

    /** Updates a release as it is now, on behalf of the server, and completes with the result. The future fails if there is no such release. */
    public CompletableFuture<StagedRelease> update(
            StagedRelease.Id id, Function<StagedRelease, ConfigRelease.Builder> change) {
        return update(JOB.in(id.namespace()), id.number(), (stored, release) -> change.apply(release));
    }

    /** Aborts a release, unless it is past that point. */
    public CompletableFuture<StagedRelease> abort(StagedRelease.Id id, String reason) {
        return update(id, release -> release.isUndecided() ? release.aborting(reason) : release.value().toBuilder());
    }

    CompletableFuture<StagedRelease> update(
            Caller caller, long id, BiFunction<ConfigKeyspaceReader, StagedRelease, ConfigRelease.Builder> change) {
        return context.txnRunner().run(caller, new OptimisticTxnRunner.Change<StagedRelease>() {
            @Override
            public CompletableFuture<Plan<StagedRelease>> plan(long revision) {
                return context.records().reads().large(LocalRead.at(revision), view -> {
                    ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
                    StagedRelease release =
                            stored.release(caller.namespace(), id).orElseThrow(() -> notFound(caller, id));
                    ConfigRelease.Builder next = change.apply(stored, release);
                    return next.build().equals(release.value())
                            ? Plan.unchanged(release)
                            : Plan.of(release.replace(RecordCommand.by(caller), next)
                                    .thenRead(StagedRelease.key(id)));
                });
            }

            @Override
            public StagedRelease response(CommandResult result) {
                KeyValue row = result.getTxn().getResults(1).getRange().getEntries(0);
                return new StagedRelease(
                        caller.namespace(),
                        ConfigHeads.parse(ConfigRelease.parser(), row.getValue()).toBuilder()
                                .setStartedAtMs(row.getCreatedAtMs())
                                .setUpdatedAtMs(row.getModifiedAtMs())
                                .build(),
                        row.getModRevision());
            }
        });
    }

    static StoreException notFound(Caller caller, long id) {
        return new StoreException(
                ErrorCode.GRAY_NOT_FOUND,
                "release: " + id + " (expected: a staged release in namespace " + caller.namespace()
                        + " whose entries you may read; see \"store config release list\")");
    }

    /**
     * Promotes or aborts the changes of the next step. The subscribers already have the outcome, so they notice nothing, and it does not
     * matter that a large release takes several transactions. A conflict changes nothing, and the caller tries again.
     */
    CompletableFuture<?> endStep(StagedRelease release) {
        ConfigRelease value = release.value();
        Caller job = JOB.in(release.namespace());
        boolean promotes = value.getState() == ConfigRelease.State.STATE_PROMOTING;
        ConfigRelease.Builder next = value.toBuilder().setEndedSteps(value.getEndedSteps() + 1);
        if (next.getEndedSteps() >= value.getAppliedSteps()) {
            next.setState(promotes ? ConfigRelease.State.STATE_RELEASED : ConfigRelease.State.STATE_ABORTED)
                    .clearInstances();
        }
        String comment =
                ConfigRequests.sanitize("release " + value.getId() + (promotes ? "" : ": " + value.getStatus()));
        return context.records()
                .reads()
                .large(
                        LocalRead.at(release.revision()),
                        view -> edits(
                                release,
                                new ConfigKeyspaceReader(view).changes(release, value.getEndedSteps()),
                                promotes))
                .thenCompose(edits -> {
                    ChangeSetWrite write =
                            new ChangeSetWrite(context, job, ChangeSet.agreed(edits, "", comment), Clearance.NONE);
                    return write.plan(release.revision())
                            .thenCompose(plan -> context.records()
                                    .commitAndAwaitViews(release.replace(
                                                    Objects.requireNonNullElse(plan.command(), RecordCommand.by(job)),
                                                    next)
                                            .build()))
                            .thenCompose(result -> write.committed(result).thenApply(_ -> result));
                });
    }

    private List<Edit> edits(StagedRelease release, List<ConfigReleaseChange> changes, boolean promotes) {
        List<Edit> edits = new ArrayList<>();
        for (ConfigReleaseChange change : changes) {
            EntryName name = EntryName.of(release.namespace(), change.getKey());
            EntryState state = context.view().entry(name);
            if (change.hasSchema() && promotes) {
                edits.add(ChangeSets.schema(name, change.getSchema(), null, true));
            } else if (!change.hasSchema()
                    && state != null
                    && state.release() == release.value().getId()) {
                edits.add(new Edit.EndCanary(name, promotes, change.getVersion()));
            }
        }
        return edits;
    }
}
