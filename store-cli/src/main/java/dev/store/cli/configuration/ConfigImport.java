package dev.store.cli.configuration;

import dev.store.api.Limits;
import dev.store.api.configuration.Harm;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config import} command: import and publish the entries of a directory. */
@Command(
        name = "import",
        header = "Import and publish the entries of a directory.",
        description = {
            "Up to 256 entries that fit into one request are published as one atomic release. A larger"
                    + " import is split into several releases, and the command reports how many.",
            "Unchanged entries are skipped, and no entry is deleted.",
            "All entries are validated before any is published."
        },
        footer = {
            "",
            "Examples:",
            "  store config import backup --dry-run      shows what would change",
            "  store config import backup -m \"from git\" --author ci"
        })
final class ConfigImport extends CallCommand {
    /** The maximum number of files that a warning lists by name. */
    private static final int NAMED_FILES = 10;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "Directory in the format of `store config export`. The manifest is optional.")
    String directory = "";

    @Option(names = "--dry-run", order = 1, description = "Only validate, and show what would change.")
    boolean dryRun;

    @Mixin
    final ForceOption force = new ForceOption();

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ProtectionPrompt protection = new ProtectionPrompt();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigImport(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ExportDirectory source = new ExportDirectory(Path.of(directory));
        List<ConfigDraft> drafts = source.read();
        warnAboutFiles("skipped", source.skipped(), "GROUP/NAME files");
        warnAboutFiles("skipped, because git ignores it", source.ignored(), "a file that git tracks, or a secret");
        warnAboutFiles("not in " + ConfigManifest.NAME + ", imported under its file name", source.added(), "");
        if (drafts.isEmpty()) {
            throw new IllegalArgumentException(
                    "directory: " + directory + " has no entries (expected: GROUP/NAME files)");
        }
        Releases releases =
                protection.send(context, confirmed -> plan(client, drafts, confirmed), planned -> List.of());
        if (releases.writes.size() > 1) {
            context.err()
                    .println("store: " + releases.writes.size()
                            + " releases, each atomic on its own, because the entries do not fit into one");
        }
        drafts.forEach(draft -> ContentWarnings.envAsProperties(context, draft, null));
        drafts.forEach(draft -> ContentWarnings.unreadableBySpring(context, draft));
        if (dryRun) {
            ConfigText.printOutcomes(this, releases.revision, releases.outcomes, true);
        } else if (review.isRequest()) {
            review.submit(this, client, releases.writes);
            releases.plan.ifPresent(PlanExecutor::requireNothingWaits);
        } else {
            publish(client, releases);
        }
        return ExitCode.OK;
    }

    /**
     * The validated writes of an import.
     *
     * @param outcomes the expected effect on each entry
     * @param plan empty if the source is too large for the members; the writes then also hold the unchanged entries
     */
    private record Releases(
            List<ReviewChange> writes, List<ConfigOutcome> outcomes, long revision, Optional<ChangePlan> plan) {}

    private Releases plan(BlockingClient client, List<ConfigDraft> drafts, List<String> confirmed) {
        ConfigApplyRequest template = ConfigApplyRequest.newBuilder()
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment)
                .setOverrideReason(review.overrideReason())
                .setForce(force.force)
                .addAllAllow(protection.allowed())
                .addAllAllow(confirmed)
                .setAllowUnresolved(true)
                .build();
        ConfigSource.Builder source = ConfigSource.newBuilder().setDraftsOnly(true);
        // As in a publication, a guessed format never replaces that of an existing entry.
        drafts.forEach(draft -> source.addDrafts(
                draft.toBuilder().setKeepType(draft.getKeepType() || ConfigTypes.isTextType(draft.getGuessedType()))));
        // Without --request, an import writes directly, and fails where a rule requires approval.
        ConfigPlanRequest options = ConfigPlanRequest.newBuilder()
                .setRequest(review.isRequest())
                .setOverride(!review.isRequest())
                .build();
        return new PlanClient(context, new ConfigNamespace(client, namespace(), ""), source.build(), options, template)
                .plan(this::releases, form -> planLocally(client, drafts, template, form));
    }

    private Releases releases(ChangePlan plan) {
        ContentWarnings.fromServer(context, plan.warnings());
        List<ReviewChange> writes = plan.steps().stream()
                .filter(step -> !step.kind().getWaits())
                .map(step -> unconditional(step.write()))
                .toList();
        return new Releases(writes, plan.outcomes(), plan.revision(), Optional.of(plan));
    }

    /** An import replaces any version. */
    private static ReviewChange unconditional(ReviewChange write) {
        ReviewChange.Builder copy = write.toBuilder();
        (write.hasApply()
                        ? copy.getApplyBuilder().getDraftsBuilderList()
                        : copy.getPublishBuilder().getDraftsBuilderList())
                .forEach(ConfigDraft.Builder::clearExpectedVersion);
        return copy.build();
    }

    private Releases planLocally(
            BlockingClient client,
            List<ConfigDraft> drafts,
            ConfigApplyRequest template,
            UnaryOperator<ReviewChange> form) {
        List<ReviewChange> writes = new ArrayList<>();
        List<ConfigOutcome> outcomes = new ArrayList<>();
        long revision = 0;
        for (List<ConfigDraft> batch : LocalPlanner.batches(drafts, Limits.CONFIG_RELEASE_ENTRIES)) {
            ConfigPublishRequest.Builder request = LocalPlanner.publish(namespace(), template, batch);
            writes.add(form.apply(ReviewChange.newBuilder().setPublish(request).build()));
            ConfigPublishResponse response = client.unary(
                    ConfigGrpc.getPublishMethod(),
                    // The target of a reference may be in another batch.
                    request.setDryRun(true)
                            .addAllow(Harm.BROKEN_REFERENCES.id())
                            .build());
            ContentWarnings.fromServer(context, response.getWarningsList());
            outcomes.addAll(response.getOutcomesList());
            revision = response.getHeader().getRevision();
        }
        return new Releases(writes, outcomes, revision, Optional.empty());
    }

    private void warnAboutFiles(String what, List<String> files, String expected) {
        for (String file : files.subList(0, Math.min(files.size(), NAMED_FILES))) {
            context.err()
                    .println("store: " + what + ": " + file
                            + (expected.isEmpty() ? "" : " (expected: " + expected + ")"));
        }
        if (files.size() > NAMED_FILES) {
            context.err().println("store: " + what + ": " + (files.size() - NAMED_FILES) + " more");
        }
    }

    /** Publishes the releases and reports each one immediately, because the next one may fail. */
    private void publish(BlockingClient client, Releases releases) throws IOException {
        List<ConfigOutcome> done = releases.outcomes.stream()
                .filter(outcome -> releases.plan.isPresent() && !outcome.getChanged())
                .collect(Collectors.toCollection(ArrayList::new));
        long revision = releases.revision;
        for (int i = 0; i < releases.writes.size(); i++) {
            ConfigApplyResponse response = send(client, releases.writes, i);
            revision = response.getHeader().getRevision();
            done.addAll(response.getOutcomesList());
            if (!json()) {
                print(revision, done);
            }
        }
        if (json() || releases.writes.isEmpty()) {
            print(revision, done);
        }
    }

    private void print(long revision, List<ConfigOutcome> outcomes) throws IOException {
        outcomes.sort(Comparator.comparing(outcome -> ConfigText.name(outcome.getKey())));
        ConfigText.printOutcomes(this, revision, outcomes, false);
        outcomes.clear();
    }

    private ConfigApplyResponse send(BlockingClient client, List<ReviewChange> writes, int index) {
        try {
            // The warnings of the validation are enough.
            return PlanExecutor.send(client, writes.get(index));
        } catch (StoreException e) {
            if (index == 0) {
                throw e;
            }
            throw new LocalFailure(
                    e.code().name(),
                    index + " of " + writes.size() + " releases were published before this error: " + e.getMessage(),
                    "Run the import again to continue. Entries that were already published are skipped.",
                    ExitCode.UNKNOWN);
        }
    }
}
