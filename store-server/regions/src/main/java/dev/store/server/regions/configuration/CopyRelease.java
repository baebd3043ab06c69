package dev.store.server.regions.configuration;

import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ConfigStages;
import dev.store.raft.Caller;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSet;
import dev.store.server.configuration.release.ChangeSetWrite;
import dev.store.server.configuration.release.ChangeSets;
import dev.store.server.configuration.release.Clearance;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.OptimisticTxnRunner;
import dev.store.server.configuration.release.Written;
import dev.store.server.configuration.release.plan.Planner;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.kernel.quota.Quotas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes copied versions as a release: the planner validates the resulting state and orders the steps, as for {@code config apply}. It
 * blocks.
 *
 * @param reviewedGroups the groups whose schemas change only with an approval at their home
 */
record CopyRelease(ConfigContext context, Quotas quotas, ImportFence fence, Set<String> reviewedGroups) {

    /**
     * Skips what the copy already has, so it can be repeated after a failure.
     *
     * @param stages null to give the versions to all subscribers at once
     * @return whether it has started a staged release
     */
    boolean write(
            Map<EntryName, ConfigEntry> entries, Map<EntryName, ConfigSchema> schemas, @Nullable ConfigStages stages) {
        ConfigSource.Builder source = ConfigSource.newBuilder();
        List<ConfigPlanItem> items = new ArrayList<>();
        entries.forEach((name, entry) -> change(name, entry, source).ifPresent(items::add));
        schemas.forEach((name, schema) -> change(name, schema, source).ifPresent(items::add));
        if (items.isEmpty()) {
            return false;
        }
        Map<EntryName, ConfigEntry> originals = Map.copyOf(entries);
        Clearance clearance = new HomeReviews(originals, fence, reviewedGroups);
        List<EntryName> names = items.stream()
                .map(item -> EntryName.of(fence.id().namespace(), item.getKey()))
                .toList();
        // A refusal in a later step would leave half of a publication.
        var _ = clearance.admit(context.records()
                .reads()
                .large(
                        LocalRead.NOW,
                        view -> names.stream()
                                .filter(context.approvalRules(view, fence.id().namespace())::covers)
                                .toList())
                .join());
        boolean force = names.stream().allMatch(name -> HomeReviews.isOverridden(fence, name));
        ConfigPlanRequest options = ConfigPlanRequest.newBuilder()
                .setOverride(true)
                .setForce(force)
                .setStaged(stages != null)
                .build();
        Caller job = fence.id().job();
        List<ConfigApplyRequest.Builder> steps = new Planner(context, quotas, job, options, List.of(source.build()))
                .steps(items, changes -> changes.copying(originals));
        long release = 0;
        for (int i = 0; i < steps.size(); i++) {
            ConfigApplyRequest.Builder step = steps.get(i).setForce(force);
            if (stages != null) {
                step.getReleaseBuilder()
                        .setRelease(release)
                        .setStep(i)
                        .setSteps(steps.size())
                        .setStages(stages);
            }
            ChangeSet changes = ChangeSets.apply(job.namespace(), step.build()).copying(originals);
            Written written = context.txnRunner()
                    .run(job, fenced(new ChangeSetWrite(context, job, changes, clearance)))
                    .join();
            fence.awaitViews(written.header().getRevision());
            release = written.release();
        }
        return stages != null;
    }

    private Optional<ConfigPlanItem> change(EntryName name, ConfigEntry entry, ConfigSource.Builder source) {
        EntryState state = context.view().entry(name);
        EntryVersion present = state == null || !state.exists() ? null : state.newest();
        ConfigPlanItem.Builder item =
                ConfigPlanItem.newBuilder().setKey(name.toKey()).setExpected(present == null ? 0 : present.number());
        if (entry.getDeleted()) {
            return Optional.of(
                            item.setAction(ConfigPlanItem.Action.ACTION_DELETE).build())
                    .filter(any -> present != null);
        }
        if (present != null && present.entry().getOrigin().equals(entry.getOrigin())) {
            return Optional.empty();
        }
        ConfigDraft.Builder draft = ConfigTypes.copy(entry, ConfigDraft.newBuilder())
                .setKey(name.toKey())
                .putAllLabels(entry.getLabelsMap())
                .setDescription(entry.getDescription())
                .setSecret(entry.getSecret());
        source.addDrafts(draft.clone().setContent(entry.getContent()));
        return Optional.of(item.setAction(
                        present == null ? ConfigPlanItem.Action.ACTION_CREATE : ConfigPlanItem.Action.ACTION_UPDATE)
                .setDraft(draft.setPlain(!entry.getSecret()))
                .build());
    }

    private Optional<ConfigPlanItem> change(EntryName name, ConfigSchema schema, ConfigSource.Builder source) {
        AttachedSchema attached = context.view().schema(name);
        ConfigSchema present = attached == null ? ConfigSchema.getDefaultInstance() : attached.toProto();
        if (present.getSchema().equals(schema.getSchema())) {
            return Optional.empty();
        }
        if (!schema.getSchema().isEmpty()) {
            source.addSchemas(schema);
        }
        return Optional.of(ConfigPlanItem.newBuilder()
                .setKey(name.toKey())
                .setSchema(true)
                .setExpected(present.getRevision())
                .setAction(
                        schema.getSchema().isEmpty()
                                ? ConfigPlanItem.Action.ACTION_DELETE
                                : ConfigPlanItem.Action.ACTION_UPDATE)
                .build());
    }

    private OptimisticTxnRunner.Change<Written> fenced(ChangeSetWrite write) {
        return new OptimisticTxnRunner.Change<>() {
            @Override
            public CompletableFuture<OptimisticTxnRunner.Plan<Written>> plan(long revision) {
                fence.requireHeld();
                return write.plan(revision)
                        .thenApply(plan ->
                                OptimisticTxnRunner.Plan.of(fence.guard(Objects.requireNonNull(plan.command()))));
            }

            @Override
            public CompletableFuture<?> committed(CommandResult result) {
                return write.committed(result);
            }

            @Override
            public Written response(CommandResult result) {
                return write.response(result);
            }
        };
    }
}
