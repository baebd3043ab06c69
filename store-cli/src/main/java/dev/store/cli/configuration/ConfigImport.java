package dev.store.cli.configuration;

import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigSource;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
    final EncodingOption encoding = new EncodingOption();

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
        List<ConfigDraft> drafts = source.read(encoding.ofDirectory());
        warnAboutFiles("skipped", source.skipped(), "GROUP/NAME files");
        warnAboutFiles("skipped, because git ignores it", source.ignored(), "a file that git tracks, or a secret");
        warnAboutFiles("not in " + ConfigManifest.NAME + ", imported under its file name", source.added(), "");
        if (drafts.isEmpty()) {
            throw new IllegalArgumentException(
                    "directory: " + directory + " has no entries (expected: GROUP/NAME files)");
        }
        Planned planned = protection.send(
                context,
                confirmed -> {
                    PlanClient planner = planner(client, drafts, confirmed);
                    return new Planned(planner, planner.plan());
                },
                made -> made.plan.warnings());
        ChangePlan plan = planned.plan;
        long releases =
                plan.steps().stream().filter(step -> !step.kind().getWaits()).count();
        if (releases > 1) {
            context.err()
                    .println("store: " + releases
                            + " releases, each atomic on its own, because the entries do not fit into one");
        }
        drafts.forEach(draft -> ContentWarnings.envAsProperties(context, draft, null));
        drafts.forEach(draft -> ContentWarnings.unreadableBySpring(context, draft));
        if (dryRun) {
            ConfigText.printOutcomes(this, plan.revision(), plan.outcomes(), true);
        } else if (review.isRequest()) {
            request(new PlanExecutor(planned.client, plan));
            PlanExecutor.requireNothingWaits(plan);
        } else {
            publish(new PlanExecutor(planned.client, plan), plan);
        }
        return ExitCode.OK;
    }

    /** A plan, and the client that has asked for it. */
    private record Planned(PlanClient client, ChangePlan plan) {}

    private PlanClient planner(BlockingClient client, List<ConfigDraft> drafts, List<String> confirmed) {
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
        return new PlanClient(context, new ConfigNamespace(client, namespace(), ""), source.build(), options, template);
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

    private void request(PlanExecutor executor) throws IOException {
        executor.execute();
        if (json()) {
            context.println(executor.requests(new Json().object()).endObject().take());
        } else if (executor.hasRequests()) {
            executor.print();
        } else {
            context.println(ReviewOptions.NO_REQUEST);
        }
    }

    /** Reports each release immediately, because the next one may fail. The first report includes the unchanged entries. */
    private void publish(PlanExecutor executor, ChangePlan plan) throws IOException {
        List<ConfigOutcome> unreported = new ArrayList<>(plan.outcomes());
        unreported.removeIf(ConfigOutcome::getChanged);
        executor.execute(response -> {
            unreported.addAll(response.getOutcomesList());
            if (!json()) {
                report(executor.revision(), unreported);
            }
        });
        report(executor.revision(), unreported);
    }

    private void report(long revision, List<ConfigOutcome> outcomes) throws IOException {
        outcomes.sort(Comparator.comparing(outcome -> ConfigText.name(outcome.getKey())));
        ConfigText.printOutcomes(this, revision, outcomes, false);
        outcomes.clear();
    }
}
