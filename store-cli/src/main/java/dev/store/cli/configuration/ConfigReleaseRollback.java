package dev.store.cli.configuration;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigReleaseChange;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSummary;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code store config release rollback} command: restore all entries and schemas that a staged release has changed. */
@Command(
        name = "rollback",
        header = "Restore all entries and schemas that a staged release has changed.",
        description = {
            "All subscribers get the old content at once, as new versions. A release that is still running is aborted.",
            "The command changes nothing if an entry has been changed again since the release."
        })
final class ConfigReleaseRollback extends ConfigReleaseCommand {
    /** The size of a change in a request, beyond its content. */
    private static final int CHANGE_BYTES = 300;

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final AllowOption allow = new AllowOption();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigReleaseRollback(Context context) {
        super(context);
    }

    @Override
    int run(ReleaseClient releases, ConfigRelease release) throws IOException {
        if (release.getState() != ConfigRelease.State.STATE_RELEASED) {
            return abort(releases, release, authorOptions.comment);
        }
        if (release.getRolledBack()) {
            throw new LocalFailure(
                    ErrorCode.VERSION_CONFLICT.name(),
                    "release " + release.getId() + " has been rolled back already",
                    "Nothing was changed.",
                    ExitCode.CONFLICT);
        }
        List<ConfigReleaseChange> changes = releases.changes(release);
        List<ConfigApplyRequest> steps = steps(releases.target(), release, changes);
        if (review.isRequest() && steps.size() > 1) {
            throw new IllegalArgumentException(
                    "--request: the rollback is too large for one change request (expected: --override REASON, or an apply of the old commit)");
        } else if (review.isRequest()) {
            return review.submit(
                    this, releases.target().client(), ReviewChange.newBuilder().setApply(steps.getFirst()));
        }
        int code;
        try {
            code = write(releases, steps);
        } catch (StoreException e) {
            throw e.code() != ErrorCode.VERSION_CONFLICT
                    ? e
                    : new LocalFailure(
                            e.code().name(),
                            "release " + release.getId()
                                    + " cannot be rolled back, because its entries have been changed since: "
                                    + e.getMessage(),
                            "Nothing was changed. Apply the old commit instead.",
                            ExitCode.CONFLICT);
        }
        if (code != ExitCode.OK) {
            return code;
        }
        context.println(
                json()
                        ? new Json()
                                .object()
                                .field("id", release.getId())
                                .field("rolled_back", changes.size())
                                .endObject()
                                .take()
                        : "rolled back release " + release.getId() + ": "
                                + Text.count(changes.size(), "change", "changes"));
        return ExitCode.OK;
    }

    private int write(ReleaseClient releases, List<ConfigApplyRequest> steps) throws IOException {
        Consumer<ConfigApplyResponse> warn =
                response -> ContentWarnings.fromServer(context, response.getWarningsList());
        if (steps.size() > 1) {
            // A release without stages gives all its steps to the subscribers at once.
            return ReleaseFollower.exitCode(
                    new ReleaseFollower(this, releases, releases.apply(0, steps, warn), null).follow());
        }
        warn.accept(releases.target()
                .client()
                .unary(
                        ConfigGrpc.getApplyMethod(),
                        steps.getFirst().toBuilder()
                                .setOperation(OperationIds.next())
                                .build()));
        return ExitCode.OK;
    }

    /** Each change expects the state that the release has left. The release lists its schemas first, as a release must. */
    private List<ConfigApplyRequest> steps(
            ConfigNamespace target, ConfigRelease release, List<ConfigReleaseChange> changes) {
        String origin = "rollback of release " + release.getId();
        ConfigApplyRequest template = ConfigApplyRequest.newBuilder()
                .setNamespace(target.name())
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment.isEmpty() ? origin : authorOptions.comment + " (" + origin + ")")
                .setOverrideReason(review.overrideReason())
                .addAllAllow(allow.harms)
                .build();
        Map<String, ConfigSummary> present = target.summaries(Set.copyOf(release.getGroupsList()));
        List<ConfigApplyRequest.Builder> steps = new ArrayList<>();
        long bytes = 0;
        int count = 0;
        for (ConfigReleaseChange change : changes.stream()
                .sorted(Comparator.comparing(change -> !change.hasSchema()))
                .toList()) {
            long size = CHANGE_BYTES
                    + change.getPreviousBytes()
                    + change.getPreviousSchema().size();
            if (steps.isEmpty() || count == Limits.CONFIG_STEP_CHANGES || bytes + size > PlanSteps.REQUEST_BYTES) {
                steps.add(template.toBuilder());
                bytes = 0;
                count = 0;
            }
            undo(
                    target,
                    change,
                    expectedVersion(change, present.get(ConfigText.name(change.getKey()))),
                    steps.getLast());
            bytes += size;
            count++;
        }
        if (steps.isEmpty()) {
            throw new IllegalArgumentException("release " + release.getId() + " has changed nothing");
        }
        steps.getLast().setUndoesRelease(release.getId());
        return steps.stream().map(ConfigApplyRequest.Builder::build).toList();
    }

    /** The version that the release has left, or the one with which the rollback of a later release has restored it. */
    private static long expectedVersion(ConfigReleaseChange change, @Nullable ConfigSummary present) {
        if (change.getDeletion()) {
            return 0;
        }
        boolean restored = present != null
                && present.getEntry().getCause() == ConfigCause.CONFIG_CAUSE_ROLLBACK
                && present.getEntry().getFromVersion() == change.getVersion();
        return restored ? Objects.requireNonNull(present).getEntry().getVersion() : change.getVersion();
    }

    private static void undo(
            ConfigNamespace target, ConfigReleaseChange change, long expected, ConfigApplyRequest.Builder step) {
        ConfigKey key = change.getKey();
        if (change.hasSchema()) {
            ConfigSchema present = target.schemas(key.getGroup()).stream()
                    .filter(schema -> schema.getName().equals(key.getName()))
                    .findFirst()
                    .orElse(ConfigSchema.getDefaultInstance());
            if (!present.getSchema().equals(change.getSchema())) {
                throw new StoreException(
                        ErrorCode.VERSION_CONFLICT,
                        "the schema of " + ConfigText.name(key) + " has been changed since the release");
            }
            step.addSchemasBuilder()
                    .setGroup(key.getGroup())
                    .setName(key.getName())
                    .setSchema(change.getPreviousSchema())
                    .setExpectedRevision(present.getRevision());
        } else if (change.getPreviousVersion() == 0) {
            step.addDeletionsBuilder().setKey(key).setExpectedVersion(expected);
        } else {
            step.addRestorationsBuilder()
                    .setKey(key)
                    .setVersion(change.getPreviousVersion())
                    .setExpectedVersion(expected);
        }
    }
}
