package dev.store.cli.configuration;

import com.google.common.collect.Lists;
import dev.store.api.error.ErrorCode;
import dev.store.api.plan.StageText;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigStages;
import dev.store.cli.command.CallCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Starts the staged release of a plan, or takes up the one that an earlier run of the command has started, and follows it to its end. */
final class StagedRun {
    private final CallCommand command;
    private final PlanClient client;
    private final ChangePlan plan;
    private final ReleaseClient releases;
    private final @Nullable String gate;

    /** Asks the user, and fails unless the answer is yes. */
    interface Confirmation {
        void ask() throws IOException;
    }

    StagedRun(CallCommand command, PlanClient client, ChangePlan plan, @Nullable String gate) {
        this.command = command;
        this.client = client;
        this.plan = plan;
        this.releases = new ReleaseClient(client.target());
        this.gate = gate;
    }

    /** Whether the plan is staged, and needs no change request. A request starts its release when it is approved. */
    boolean isDirect() {
        return client.options().getStaged() && plan.forApproval() == 0;
    }

    /** Returns the release as it has ended; empty if there was nothing to release. */
    Optional<ConfigRelease> run(Confirmation confirmation) throws IOException {
        if (plan.isEmpty()) {
            // The home may have finished this commit while another region is still trying it, or has refused it.
            Optional<ConfigRelease> last = releases.list().stream()
                    .filter(release -> release.getState() == ConfigRelease.State.STATE_RELEASED)
                    .findFirst()
                    .filter(release -> release.getRegionsCount() > 0
                            && release.getComment().equals(client.template().getComment()));
            return last.isEmpty() ? last : Optional.of(follow(last.get().getId()));
        }
        ConfigStages stages = client.template().getRelease().getStages();
        if (plan.release() == 0) {
            confirmation.ask();
            new TargetCheck(client, plan).requireUnchanged();
        } else {
            stages = resumed(releases.get(plan.release())).getStages();
        }
        Set<String> warned = new HashSet<>(plan.warnings());
        long id = releases.apply(
                plan.release(),
                Lists.transform(plan.steps(), ChangePlan.Step::write),
                response -> ContentWarnings.fromServer(
                        command.context,
                        response.getWarningsList().stream().filter(warned::add).toList()));
        ReleaseFollower.print(
                command,
                "release " + id + (plan.release() == 0 ? " started: " : " was started earlier, and continues: ")
                        + StageText.of(stages));
        return Optional.of(follow(id));
    }

    private ConfigRelease resumed(ConfigRelease release) {
        String conflict = "";
        if (release.getStages().getGated() != (gate != null)) {
            conflict = "was started " + (gate == null ? "with" : "without") + " --gate";
        } else if (plan.changes().anyMatch(item -> item.getDraft().getSecret())
                && !release.getComment().equals(client.template().getComment())) {
            // The plan's id does not cover the content of secrets.
            conflict = "has secrets of another commit";
        }
        if (!conflict.isEmpty()) {
            throw new LocalFailure(
                    ErrorCode.GRAY_ACTIVE.name(),
                    "release " + release.getId() + " has the same plan, but " + conflict,
                    "Run the command as it was started, or run `store config release abort " + release.getId() + "`.",
                    ExitCode.CONFLICT);
        }
        return release;
    }

    private ConfigRelease follow(long id) throws IOException {
        return new ReleaseFollower(command, releases, id, gate).follow();
    }

    /** Writes the result into the current JSON object. */
    void fields(Json json, ConfigRelease release) {
        json.field(
                        "applied",
                        release.getState() == ConfigRelease.State.STATE_RELEASED
                                ? plan.changes().count()
                                : 0)
                .array("requests")
                .endArray();
        ReleaseText.fields(json.object("release"), release).endObject();
    }

    /** A release takes long, so another writer may have changed an entry that the plan covers, but does not change. */
    int exitCode(ConfigRelease release) {
        int code = ReleaseFollower.exitCode(release);
        if (code == ExitCode.OK && !plan.isEmpty()) {
            new TargetCheck(client, plan)
                    .requireApplied(releases.changes(release).stream()
                            .filter(change -> !change.hasSchema())
                            .map(change -> ConfigOutcome.newBuilder()
                                    .setKey(change.getKey())
                                    .setVersion(change.getVersion())
                                    .build())
                            .toList());
        }
        return code;
    }
}
