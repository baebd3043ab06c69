package dev.store.cli.snapshots;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.RestorePlan;
import dev.store.cli.configuration.ConfigRestore;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.configuration.RuleComparison;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options and steps of a restore into a running cluster: compare, show, confirm and write. It writes as the user, so permissions,
 * quotas, approval rules and the audit log apply.
 */
final class PartialRestore {

    private static final int SHOWN_OMISSIONS = 20;

    @Mixin
    final RestoreSelection selection = new RestoreSelection();

    @Option(
            names = "--prune",
            order = 10,
            description = "Also delete the selected data that did not exist at that moment.")
    boolean prune;

    @Option(
            names = "--dry-run",
            order = 11,
            description =
                    "Only show the difference. Exit with 8 if there is one, and with 9 if the restore would leave data out.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            order = 12,
            description = "Write without asking. Required without a terminal.")
    boolean yes;

    /** Whether existing znodes may get back their old ACLs. */
    boolean oldAcls;

    /** Compares a kind of data that is not restored, and names its differences. */
    private interface Comparison {
        List<String> differences() throws IOException;
    }

    boolean hasSelection() {
        return !selection.isWholeNamespace();
    }

    /** Fails if an option suggests that the user has forgotten the selection. */
    void requireUnused() {
        if (selection.all) {
            throw new IllegalArgumentException("--all: restores one namespace (expected: --namespace too)");
        }
        if (prune || dryRun || selection.config.hasSecretOption() || selection.config.hasReviewOption()) {
            throw new IllegalArgumentException(
                    "--prune, --dry-run, --secret, --all-secrets, --request and --override apply to a partial restore"
                            + " (expected: --namespace, --group, --prefix, --service or --znode too)");
        }
    }

    /** Checks that the selection can be read, before the backup is downloaded. Returns the cluster's id. */
    long probe(CallCommand command, BlockingClient client) {
        return selection.probe(client, command.namespace());
    }

    /** Adds the selection to a request for the server's {@code BackupTool}. */
    Properties select(Properties request, String namespace) {
        request.setProperty("namespace", namespace);
        selection.addTo(request);
        return request;
    }

    int run(CallCommand command, BlockingClient client, SnapshotToolRun tool, String title, Json document)
            throws IOException {
        Context context = command.context;
        String target = "namespace " + (command.namespace().isEmpty() ? "default" : command.namespace());
        List<RestorePlan> plans = plans(command, client, tool);
        List<String> unselected = selection.isWholeNamespace() ? unselected(command, client, tool.file("")) : List.of();
        if (plans.stream().filter(RestorePlan::hasSource).count() < (selection.isWholeNamespace() ? 1 : plans.size())) {
            throw new LocalFailure(
                    "BACKUP_NOT_FOUND",
                    title + " has no data for a selection in " + target
                            + (unselected.isEmpty() ? "" : ", except for" + lines(unselected)),
                    "Nothing was changed. To only delete data, use `store del` or `store config delete`.",
                    ExitCode.NO);
        }
        List<RestorePlan> writing =
                plans.stream().filter(plan -> !plan.isEmpty()).toList();
        try {
            if (!command.json()) {
                context.println("from " + title + " to " + target);
            }
            for (RestorePlan plan : plans) {
                plan.show(document);
            }
            for (String omission : command.json() ? List.<String>of() : leftOut(plans, unselected)) {
                context.println("left out " + omission);
            }
            context.out().flush();
            writing.forEach(this::check);
            if (!dryRun && !writing.isEmpty()) {
                ProtectionPrompt.confirmPlan(command, yes, target);
                for (RestorePlan plan : writing) {
                    plan.write(document);
                }
            }
            finish(command, document, leftOut(plans, unselected));
        } catch (IOException e) {
            // Other commands take a closed pipe for success.
            throw new LocalFailure(
                    "LOCAL_FAILURE", "the restore did not finish: " + e.getMessage(), "", ExitCode.FAILED);
        }
        return dryRun && !writing.isEmpty() ? ExitCode.DIFFERENT : ExitCode.OK;
    }

    private void check(RestorePlan plan) {
        try {
            plan.check();
        } catch (StoreException e) {
            // A dry run needs only the permission to read.
            if (!dryRun || e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
        }
    }

    private List<RestorePlan> plans(CallCommand command, BlockingClient client, SnapshotToolRun tool)
            throws IOException {
        Path exported = tool.file("");
        List<RestorePlan> plans = new ArrayList<>();
        if (selection.includesConfig()) {
            String comment = "restored from revision " + tool.revision();
            plans.add(new ConfigRestore(command, client, selection.config, exported, comment, prune, dryRun));
        }
        if (selection.includesKeys()) {
            plans.add(new KeyRestore(command, client, selection.keyPrefix(), exported, prune));
        }
        if (selection.includesServices()) {
            plans.add(new ServiceRestore(command, client, selection.services, exported, prune));
        }
        if (selection.znode != null || (selection.all && hasZnodes(exported))) {
            plans.add(new ZnodeRestore(command, client, selection.subtree(), exported, prune, oldAcls));
        }
        return plans;
    }

    private static boolean hasZnodes(Path exported) throws IOException {
        return Files.size(exported.resolve("znodes")) > 0;
    }

    /** Names the data of a whole namespace that differs from the backup, and that no plan writes. */
    private List<String> unselected(CallCommand command, BlockingClient client, Path exported) throws IOException {
        List<String> found =
                new ArrayList<>(compare("rules", () -> RuleComparison.missing(client, command.namespace(), exported)));
        if (!selection.all) {
            String kind = "service instances and policies";
            found.addAll(compare(
                    kind, () -> ifDifferent(kind, new ServiceRestore(command, client, List.of(), exported, false))));
        }
        if (!selection.all && hasZnodes(exported)) {
            found.addAll(compare(
                    "znodes",
                    () -> ifDifferent("znodes", new ZnodeRestore(command, client, "/", exported, false, true))));
        }
        return found;
    }

    private static List<String> ifDifferent(String kind, RestorePlan plan) {
        return plan.isEmpty() ? plan.leftOut() : List.of(kind + ": they differ from the backup; pass --all");
    }

    /** Data that the caller may not read does not prevent the restore of the rest. */
    private static List<String> compare(String kind, Comparison comparison) throws IOException {
        try {
            return comparison.differences();
        } catch (StoreException | IllegalArgumentException e) {
            return List.of(kind + ": cannot compare them: " + e.getMessage());
        }
    }

    private static List<String> leftOut(List<RestorePlan> plans, List<String> unselected) {
        return Stream.concat(unselected.stream(), plans.stream().flatMap(plan -> plan.leftOut().stream()))
                .toList();
    }

    private void finish(CallCommand command, Json document, List<String> leftOut) throws IOException {
        if (command.json()) {
            document.array("left_out");
            leftOut.forEach(document::element);
            command.context.println(
                    document.endArray().field("dry_run", dryRun).endObject().take());
        }
        if (!leftOut.isEmpty()) {
            command.context.out().flush();
            throw LocalFailure.restoreIncomplete(
                    "the restore " + (dryRun ? "would leave" : "has left") + " out" + lines(leftOut),
                    dryRun ? "Nothing was changed." : "The rest of the plan was carried out.");
        }
    }

    private static String lines(List<String> items) {
        return items.stream()
                .limit(SHOWN_OMISSIONS)
                .collect(Collectors.joining(
                        "\n  ",
                        ":\n  ",
                        items.size() > SHOWN_OMISSIONS ? "\n  and " + (items.size() - SHOWN_OMISSIONS) + " more" : ""));
    }
}
