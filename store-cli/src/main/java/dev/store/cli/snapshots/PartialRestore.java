package dev.store.cli.snapshots;

import com.google.protobuf.ByteString;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.RestorePlan;
import dev.store.cli.configuration.ConfigRestore;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options and steps of a restore into a running cluster: compare, show, confirm and write. It uses ordinary writes, so permissions,
 * quotas, approval rules and the audit log apply.
 */
final class PartialRestore {

    @Option(names = "--prefix", paramLabel = "PREFIX", order = 5, description = "Restore the keys with this prefix.")
    @Nullable
    String prefix;

    @Mixin
    final ConfigRestore.Options config = new ConfigRestore.Options();

    @Option(
            names = "--prune",
            order = 10,
            description = "Also delete the selected data that did not exist at that moment.")
    boolean prune;

    @Option(names = "--dry-run", order = 11, description = "Only show the difference. Exit with 8 if there is one.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            order = 12,
            description = "Write without asking. Required without a terminal.")
    boolean yes;

    boolean hasSelection() {
        return prefix != null || !config.groups().isEmpty();
    }

    /** Fails if an option suggests that the user has forgotten the selection. */
    void requireUnused() {
        if (prune || dryRun || !config.secrets().isEmpty() || config.hasReviewOption()) {
            throw new IllegalArgumentException(
                    "--prune, --dry-run, --secret, --request and --override apply to a partial restore"
                            + " (expected: --namespace, --group or --prefix too)");
        }
    }

    private boolean includesKeys() {
        return prefix != null || !hasSelection();
    }

    private boolean includesConfig() {
        return prefix == null || !config.groups().isEmpty();
    }

    private ByteString keyPrefix() {
        return ByteString.copyFromUtf8(prefix == null ? "" : prefix);
    }

    /** Checks that the selection can be read, before the backup is downloaded. Returns the cluster's id. */
    long probe(CallCommand command, BlockingClient client) {
        config.validate(includesConfig());
        if (config.isRequest() && includesKeys()) {
            throw new IllegalArgumentException(
                    "--request: keys cannot await approval (expected: --group, and no --prefix)");
        }
        long clusterId = includesConfig() ? config.probe(client, command.namespace()) : 0;
        return includesKeys() ? KeyRestore.probe(client, command.namespace(), keyPrefix()) : clusterId;
    }

    /** Adds the selection to a request for the server's {@code BackupTool}. */
    Properties select(Properties request, String namespace) {
        request.setProperty("namespace", namespace);
        request.setProperty("groups", String.join("\n", config.groups()));
        request.setProperty("secrets", String.join("\n", config.secrets()));
        if (prefix != null) {
            request.setProperty("prefix", prefix);
        }
        return request;
    }

    int run(CallCommand command, BlockingClient client, SnapshotToolRun tool, String title, Json document)
            throws IOException {
        Context context = command.context;
        String target = "namespace " + (command.namespace().isEmpty() ? "default" : command.namespace());
        List<RestorePlan> plans = new ArrayList<>();
        if (includesConfig()) {
            plans.add(new ConfigRestore(
                    command,
                    client,
                    config,
                    tool.file(""),
                    "restored from revision " + tool.revision(),
                    prune,
                    dryRun));
        }
        if (includesKeys()) {
            plans.add(new KeyRestore(command, client, keyPrefix(), tool.file(""), prune));
        }
        if (plans.stream().filter(RestorePlan::hasSource).count() < (hasSelection() ? plans.size() : 1)) {
            throw new LocalFailure(
                    "BACKUP_NOT_FOUND",
                    title + " has no data for a selection in " + target,
                    "Nothing was changed. To only delete data, use `store del` or `store config delete`.",
                    ExitCode.NO);
        }
        try {
            if (!command.json()) {
                context.println("from " + title + " to " + target);
            }
            for (RestorePlan plan : plans) {
                plan.show(document);
            }
            context.out().flush();
            plans.removeIf(RestorePlan::isEmpty);
            if (!dryRun && !plans.isEmpty()) {
                ProtectionPrompt.confirmPlan(command, yes, target);
                for (RestorePlan plan : plans) {
                    plan.write(document);
                }
            }
        } catch (IOException e) {
            // Other commands take a closed pipe for success.
            throw new LocalFailure(
                    "LOCAL_FAILURE", "the restore did not finish: " + e.getMessage(), "", ExitCode.FAILED);
        }
        if (command.json()) {
            context.println(document.field("dry_run", dryRun).endObject().take());
        }
        return dryRun && !plans.isEmpty() ? ExitCode.DIFFERENT : ExitCode.OK;
    }
}
