package dev.store.server.configuration.release.staged;

import com.google.common.collect.Lists;
import dev.store.api.plan.HealthGate;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigRelease.State;
import dev.store.api.v1.ConfigReleaseChange;
import dev.store.api.v1.ConfigReleaseInstance;
import dev.store.api.v1.ConfigStage;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.delivery.RolloutStatusCollector;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.peer.v1.ReleaseSubscriber;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next state of one running release from what the members report. It lives as long as one leader's term, so a new leader
 * watches the current stage for its whole soak time again. One step uses it at a time.
 */
final class ReleaseRun {
    private final Duration grace;
    private final LongSupplier nanoTime;
    private final List<ConfigReleaseChange> changes;
    private final long createdNanos;

    /** Whether every subscriber has had time to connect to a member that responds. */
    private final BooleanSupplier settled;

    private @Nullable HealthGate gate;

    /** The stage and the number of instances of the round that the gate checks. */
    private List<Integer> gateRound = List.of();

    ReleaseRun(List<ConfigReleaseChange> changes, Duration grace, LongSupplier nanoTime, BooleanSupplier settled) {
        this.changes = changes.stream()
                .map(change -> change.toBuilder().clearPreviousSchema().build())
                .toList();
        this.grace = grace;
        this.nanoTime = nanoTime;
        this.settled = settled;
        this.createdNanos = nanoTime.getAsLong();
    }

    /** A schema that another writer has changed since the release started, and that the promotion would overwrite. */
    Optional<EntryName> changedSchema(ConfigView view, String namespace) {
        return changes.stream()
                .filter(ConfigReleaseChange::hasSchema)
                .filter(change -> {
                    AttachedSchema attached = view.schema(EntryName.of(namespace, change.getKey()));
                    return (attached == null ? 0 : attached.revision()) != change.getPreviousRevision();
                })
                .map(change -> EntryName.of(namespace, change.getKey()))
                .findFirst();
    }

    ConfigRelease.Builder next(StagedRelease release, RolloutStatusCollector.ReleaseStatus status) {
        ConfigRelease value = release.value();
        if (value.getStage() == 0) {
            return begin(release, status);
        }
        Set<String> ids = value.getInstancesList().stream()
                .map(ConfigReleaseInstance::getId)
                .collect(Collectors.toSet());
        boolean last = value.getStage() == value.getStages().getStagesCount();
        HealthGate.Verdict verdict = gate(value)
                .observe(
                        Lists.transform(status.subscribers(), ReleaseSubscriber::getStatus),
                        row -> last || ids.contains(row.getInstance().getId()),
                        status.silentMembers());
        boolean unconfirmed = value.getStages().getGated() && value.getGatePassed() < value.getStage();
        return switch (verdict.outcome()) {
            case FAIL -> release.aborting(verdict.reason());
            // A confirmation counts only for the soak time that it has followed.
            case WAIT -> waiting(value, verdict.reason()).setGatePassed(value.getStage() - 1);
            case PASS ->
                unconfirmed
                        ? waiting(value, "waiting for the gate command").setAwaitsGate(true)
                        : advance(value, new StageSelection(status.subscribers()));
        };
    }

    private HealthGate gate(ConfigRelease release) {
        List<Integer> round = List.of(release.getStage(), release.getInstancesCount());
        if (gate == null || !round.equals(gateRound)) {
            gateRound = round;
            gate = new HealthGate(Duration.ofMillis(release.getStages().getSoakMs()), grace, false, nanoTime);
            release.getInstancesList().forEach(gate::expect);
            if (!settled.getAsBoolean()) {
                gate.unsettle();
            }
        }
        return gate;
    }

    private ConfigRelease.Builder begin(StagedRelease release, RolloutStatusCollector.ReleaseStatus status) {
        ConfigRelease value = release.value();
        if (!status.silentMembers().isEmpty() && !settled.getAsBoolean()) {
            return waiting(value, "no response from " + String.join(", ", status.silentMembers()));
        } else if (!status.subscribers().isEmpty()) {
            return advance(value, new StageSelection(status.subscribers()));
        }
        // A new entry or a schema cannot take anything from an application.
        boolean harmless = changes.stream().allMatch(change -> change.getPreviousVersion() == 0);
        if (harmless || (value.getAllowsUnchecked() && settled.getAsBoolean())) {
            return promoting(value, 0);
        }
        return settled.getAsBoolean() && nanoTime.getAsLong() - createdNanos > grace.toNanos()
                ? release.aborting(
                        "no instance subscribes to its entries, so no stage can check it; to release it anyway, pass --allow unchecked")
                : waiting(value, "no instance subscribes to its entries");
    }

    /** Begins the next round or stage that reaches a further instance, or else the promotion. */
    private ConfigRelease.Builder advance(ConfigRelease value, StageSelection selection) {
        List<ConfigStage> stages = value.getStages().getStagesList();
        boolean hasRounds =
                value.getStage() > 0 && !stages.get(value.getStage() - 1).hasPercent();
        for (int stage = value.getStage() + (hasRounds ? 0 : 1); stage <= stages.size(); stage++) {
            List<ConfigReleaseInstance> instances = selection.of(stages.get(stage - 1), value.getInstancesList());
            if (stage == stages.size()
                    ? selection.hasOthers(value.getInstancesList())
                    : instances.size() > value.getInstancesCount()) {
                return waiting(value, "")
                        .setStage(stage)
                        .setGatePassed(stage - 1)
                        .clearInstances()
                        .addAllInstances(instances);
            }
        }
        return promoting(value, selection.coveredEntries());
    }

    private ConfigRelease.Builder promoting(ConfigRelease value, int coveredEntries) {
        long untested = changes.stream().filter(change -> !change.hasSchema()).count() - coveredEntries;
        return waiting(
                        value,
                        untested <= 0
                                ? ""
                                : "no instance subscribes to " + untested
                                        + " of its entries, so those were not checked")
                .setState(State.STATE_PROMOTING);
    }

    private static ConfigRelease.Builder waiting(ConfigRelease value, String status) {
        return value.toBuilder().setStatus(ConfigRequests.sanitize(status)).clearAwaitsGate();
    }
}
