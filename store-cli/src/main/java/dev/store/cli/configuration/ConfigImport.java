package dev.store.cli.configuration;

import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.ConfigMethods;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config import} command: import and publish the entries of a directory. */
@Command(
        name = "import",
        header = "Import and publish the entries of a directory.",
        description = {
            "Up to 64 entries that fit into one request are published as one atomic release. A larger"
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
    /** Below the request size limit, to leave room for the other fields. */
    private static final int BATCH_BYTES = 1_200_000;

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
        List<List<ConfigDraft>> releases = batches(source.read());
        warnAboutFiles("skipped", source.skipped(), "GROUP/NAME files");
        warnAboutFiles("skipped, because git ignores it", source.ignored(), "a file that git tracks, or a secret");
        warnAboutFiles("not in " + ConfigManifest.NAME + ", imported under its file name", source.added(), "");
        if (releases.isEmpty()) {
            throw new IllegalArgumentException(
                    "directory: " + directory + " has no entries (expected: GROUP/NAME files)");
        }
        if (releases.size() > 1) {
            context.err()
                    .println("store: " + releases.size() + " releases, each atomic on its own (expected: at most "
                            + Limits.CONFIG_RELEASE_ENTRIES + " entries and " + BATCH_BYTES
                            + " bytes for a single release)");
        }
        List<ConfigOutcome> tried = new ArrayList<>();
        long revision = 0;
        for (List<ConfigDraft> drafts : releases) {
            ConfigPublishResponse response = publish(client, drafts, true);
            tried.addAll(response.getOutcomesList());
            drafts.forEach(draft -> ContentWarnings.envAsProperties(context, draft, null));
            drafts.forEach(draft -> ContentWarnings.unreadableBySpring(context, draft));
            if (dryRun) {
                ContentWarnings.emptied(context, namespace(), drafts, response.getOutcomesList(), true);
            }
            revision = response.getHeader().getRevision();
        }
        if (dryRun) {
            ConfigText.printOutcomes(this, revision, tried, true);
        } else if (review.isRequest()) {
            return review.submit(
                    this,
                    client,
                    releases.stream()
                            .map(drafts -> ReviewChange.newBuilder()
                                    .setPublish(request(drafts, false))
                                    .build())
                            .toList());
        } else {
            publish(client, releases);
        }
        return ExitCode.OK;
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
    private void publish(BlockingClient client, List<List<ConfigDraft>> releases) throws IOException {
        List<ConfigOutcome> done = new ArrayList<>();
        long revision = 0;
        for (int i = 0; i < releases.size(); i++) {
            ConfigPublishResponse response;
            try {
                response = publish(client, releases.get(i), false);
            } catch (StoreException e) {
                if (i == 0) {
                    throw e;
                }
                throw new LocalFailure(
                        e.code().name(),
                        i + " of " + releases.size() + " releases were published before this error: " + e.getMessage(),
                        "Run the import again to continue. Entries that were already published are skipped.",
                        ExitCode.UNKNOWN);
            }
            revision = response.getHeader().getRevision();
            done.addAll(response.getOutcomesList());
            ContentWarnings.emptied(context, namespace(), releases.get(i), response.getOutcomesList(), false);
            if (!json()) {
                ConfigText.printOutcomes(this, revision, done, false);
                done.clear();
            }
        }
        if (json()) {
            ConfigText.printOutcomes(this, revision, done, false);
        }
    }

    private ConfigPublishResponse publish(BlockingClient client, List<ConfigDraft> drafts, boolean dry)
            throws IOException {
        ConfigPublishRequest.Builder request = request(drafts, dry);
        // Each release has a dry run first, whose warnings are enough.
        return protection.send(
                context,
                keep -> client.unary(
                        ConfigMethods.publish(),
                        request.setKeepProtection(keep && !dry).build()),
                response -> dry ? response.getWarningsList() : List.of());
    }

    private ConfigPublishRequest.Builder request(List<ConfigDraft> drafts, boolean dry) {
        return ConfigPublishRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .addAllDrafts(drafts)
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment)
                .setDryRun(dry)
                .setAllowUnknownServices(true);
    }

    /** Splits drafts into lists that each fit into one request. */
    static List<List<ConfigDraft>> batches(List<ConfigDraft> drafts) {
        List<List<ConfigDraft>> batches = new ArrayList<>();
        @Nullable List<ConfigDraft> open = null;
        long bytes = 0;
        for (ConfigDraft draft : drafts) {
            bytes += draft.getSerializedSize();
            if (open == null || open.size() == Limits.CONFIG_RELEASE_ENTRIES || bytes > BATCH_BYTES) {
                open = new ArrayList<>();
                batches.add(open);
                bytes = draft.getSerializedSize();
            }
            open.add(draft);
        }
        return batches;
    }
}
