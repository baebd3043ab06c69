package dev.store.server.configuration.release;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigRegionRelease;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigReleaseChange;
import dev.store.api.v1.ConfigReleaseStep;
import dev.store.api.v1.ConfigSchema;
import dev.store.raft.v1.ConfigReleaseStepRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Adds one step to a staged release: it starts or continues the release's record, and keeps the step's changes for the promotion. */
final class Staging {
    /** The size of a secret is withheld, so a change has it only as a multiple of this. */
    private static final int SECRET_UNIT = 16 << 10;

    private final Attempt attempt;

    /** The release before this step. Its revision is 0 if the step starts it. */
    private final StagedRelease before;

    private final List<ConfigReleaseChange> earlier;

    /** The finished releases that make room for this one. */
    private final List<Long> expired = new ArrayList<>();

    private final ConfigReleaseStepRecord.Builder own = ConfigReleaseStepRecord.newBuilder();

    Staging(Attempt attempt, ConfigReleaseStep step) {
        this.attempt = attempt;
        attempt.context.requireStagedReleases();
        this.before = step.getRelease() == 0 ? started(step) : continued(step);
        this.earlier = attempt.stored.changes(before);
    }

    private StagedRelease started(ConfigReleaseStep step) {
        String namespace = attempt.caller.namespace();
        List<StagedRelease> all = StagedRelease.all(attempt.view, namespace);
        List<StagedRelease> finished =
                all.stream().filter(StagedRelease::isFinished).toList();
        if (all.size() - finished.size() >= Limits.CONFIG_STAGED_RELEASES) {
            throw new StoreException(
                    ErrorCode.QUOTA_EXCEEDED,
                    "unfinished staged releases in namespace " + namespace + ": " + Limits.CONFIG_STAGED_RELEASES
                            + " (expected: fewer; wait for some, or abort them)");
        }
        finished.reversed().stream()
                .skip(Limits.CONFIG_STAGED_RELEASES - 1L)
                .forEach(old -> expired.add(old.value().getId()));
        // A backup lacks the later releases. Each of them used a revision, so their ids are below the restore's first
        // one.
        long id = Math.max(
                all.isEmpty() ? 1 : all.getLast().value().getId() + 1,
                attempt.context.headers().incarnation().firstRevision());
        ConfigEntry original = attempt.changes.originals().values().stream()
                .max(Comparator.comparingLong(version -> version.getOrigin().getRevision()))
                .orElse(ConfigEntry.newBuilder()
                        .setAuthor(attempt.changes.author())
                        .setComment(attempt.changes.comment())
                        .build());
        ConfigRelease release = ConfigRelease.newBuilder()
                .setId(id)
                .setStages(step.getStages())
                .setPlanId(step.getPlanId())
                .setSteps(step.getSteps())
                .setPrincipal(attempt.caller.principal())
                .setAuthor(original.getAuthor())
                .setComment(original.getComment())
                .setHome(original.getOrigin().getRegion())
                .setAllowsUnchecked(attempt.changes.allowed().contains(Harm.UNCHECKED.id()))
                .build();
        return new StagedRelease(namespace, release, 0);
    }

    private StagedRelease continued(ConfigReleaseStep step) {
        return attempt.stored
                .release(attempt.caller.namespace(), step.getRelease())
                .filter(release -> release.value().getState() == ConfigRelease.State.STATE_PREPARING
                        && release.value().getAppliedSteps() == step.getStep()
                        && release.value().getPrincipal().equals(attempt.caller.principal()))
                .orElseThrow(() -> new StoreException(
                        ErrorCode.VERSION_CONFLICT,
                        "release " + step.getRelease() + " does not await step " + step.getStep()
                                + " from you; it has been aborted, or another command continues it"));
    }

    ConfigRelease release() {
        return before.value();
    }

    /** The state of the whole release can only be checked with its last step. */
    boolean isLastStep() {
        return before.value().getAppliedSteps() + 1 == before.value().getSteps();
    }

    /** The schema changes of the earlier steps. */
    List<Edit> earlierSchemas() {
        return earlier.stream()
                .filter(ConfigReleaseChange::hasSchema)
                .map(change -> ChangeSets.schema(name(change), change.getSchema(), change.getPreviousRevision(), false))
                .toList();
    }

    Set<EntryName> earlierEntries() {
        return earlier.stream()
                .filter(change -> !change.hasSchema())
                .map(this::name)
                .collect(Collectors.toSet());
    }

    /** The versions of the earlier steps, with plain content. */
    Map<EntryName, ConfigEntry> earlierVersions() {
        return earlier.stream()
                .filter(change -> !change.hasSchema())
                .collect(Collectors.toMap(
                        this::name,
                        change -> attempt.context
                                .secrets()
                                .open(
                                        attempt.stored,
                                        name(change),
                                        attempt.stored.version(name(change), change.getVersion()))));
    }

    private EntryName name(ConfigReleaseChange change) {
        return EntryName.of(before.namespace(), change.getKey());
    }

    /** Records an effect of the step, and returns whether the step itself writes it. Schemas wait for the promotion. */
    boolean add(Effect effect) {
        ConfigReleaseChange.Builder change =
                ConfigReleaseChange.newBuilder().setKey(effect.name().toKey());
        if (effect instanceof Effect.Version made) {
            EntryState state = made.before();
            ConfigEntry version = made.version();
            ConfigEntry replaced = Objects.requireNonNullElse(state.current(), ConfigEntry.getDefaultInstance());
            own.addChanges(change.setVersion(version.getVersion())
                    .setDeletion(version.getDeleted())
                    .setPreviousVersion(state.newestNumber())
                    .setPreviousBytes(
                            replaced.getSecret()
                                    ? attempt.stored
                                                            .sealedContent(state.name(), replaced.getVersion())
                                                            .size()
                                                    / SECRET_UNIT
                                                    * SECRET_UNIT
                                            + SECRET_UNIT
                                    : replaced.getSizeBytes()));
        } else if (effect instanceof Effect.Schema(EntryName name, ConfigSchemaRecord schema)) {
            AttachedSchema attached = attempt.context.view().schema(name);
            ConfigSchema replaced = attached == null ? ConfigSchema.getDefaultInstance() : attached.toProto();
            own.addChanges(change.setSchema(schema == null ? ByteString.EMPTY : schema.getSchema())
                    .setPreviousSchema(replaced.getSchema())
                    .setPreviousRevision(replaced.getRevision()));
            return false;
        }
        return true;
    }

    /** The regions that have reported on the previous release of these groups. One that is down now must not go unnoticed. */
    private List<ConfigRegionRelease> expectedRegions(Set<String> groups) {
        Set<String> listed =
                Set.copyOf(Lists.transform(before.value().getRegionsList(), ConfigRegionRelease::getRegion));
        List<ConfigRelease> released = attempt.stored.releases(before.namespace()).reversed().stream()
                .map(StagedRelease::value)
                .filter(release -> release.getState() == ConfigRelease.State.STATE_RELEASED)
                .toList();
        // A region that has reported on a release of several groups may copy only one of them.
        return released.stream()
                .filter(release -> groups.containsAll(release.getGroupsList()))
                .limit(1)
                .flatMap(release -> release.getRegionsList().stream())
                .filter(region -> region.getStateValue() != 0 && !listed.contains(region.getRegion()))
                .map(region -> ConfigRegionRelease.newBuilder()
                        .setRegion(region.getRegion())
                        .build())
                .toList();
    }

    /** @param requester the principal that has requested an approved write; null if it is the caller's own */
    void writeTo(RecordCommand command, @Nullable String requester) {
        ConfigRelease release = before.value();
        Set<String> groups = new TreeSet<>(release.getGroupsList());
        own.getChangesList().forEach(change -> groups.add(change.getKey().getGroup()));
        expired.forEach(id -> command.delete(StagedRelease.key(id)).deleteAll(StagedRelease.stepsKey(id)));
        before.replace(
                        command,
                        release.toBuilder()
                                .setState(
                                        isLastStep()
                                                ? ConfigRelease.State.STATE_RUNNING
                                                : ConfigRelease.State.STATE_PREPARING)
                                .setAppliedSteps(release.getAppliedSteps() + 1)
                                .setPrincipal(Objects.requireNonNullElse(requester, release.getPrincipal()))
                                .clearGroups()
                                .addAllGroups(groups)
                                .addAllRegions(isLastStep() ? expectedRegions(groups) : List.of()))
                .put(StagedRelease.stepKey(release.getId(), release.getAppliedSteps()), own.build())
                .thenRead(StagedRelease.key(release.getId()));
    }
}
