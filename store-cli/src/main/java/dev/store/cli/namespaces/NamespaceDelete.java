package dev.store.cli.namespaces;

import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.DeleteNamespaceResponse;
import dev.store.api.v1.NamespaceContent;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store namespace delete} command: delete a namespace with everything in it. */
@Command(
        name = "delete",
        header = "Delete a namespace with everything in it.",
        description = {
            "Stop the namespace's clients first. If the command is interrupted, run it again.",
            "It cannot be undone, and needs the action manage on all data of the namespace."
        },
        footer = {
            "",
            "Examples:",
            "  store namespace delete preview-17 --dry-run",
            "  store namespace delete preview-17"
        })
final class NamespaceDelete extends CallCommand {

    /** The command gives up after this many calls that met new data. */
    private static final int MAX_SETBACKS = 10;

    @Parameters(index = "0", paramLabel = "NAMESPACE", description = "Any namespace but default.")
    String target = "";

    @Option(names = "--dry-run", order = 1, description = "Only show what would be removed.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            order = 2,
            description = "Do not ask. Required without a terminal.")
    boolean yes;

    @Option(names = "--keep-quota", order = 3, description = "Keep the quota, which only an administrator can remove.")
    boolean keepQuota;

    @Option(
            names = "--override",
            paramLabel = "REASON",
            order = 4,
            description = "Delete the namespace although it has approval rules. Needs the action override.")
    String override = "";

    NamespaceDelete(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        DeleteNamespaceRequest request = DeleteNamespaceRequest.newBuilder()
                .setNamespace(target)
                .setKeepQuota(keepQuota)
                .setOverrideReason(override)
                .build();
        DeleteNamespaceResponse plan = client.unary(
                NamespacesGrpc.getDeleteMethod(),
                request.toBuilder().setDryRun(true).build());
        if (!json()) {
            context.println(
                    plan.getDone()
                            ? "namespace " + target + " has nothing to delete"
                            : "delete namespace " + target + ":");
            for (NamespaceContent content : plan.getContentsList()) {
                context.println("  " + content.getKind().replace('_', ' ') + ": " + content.getCount());
            }
        }
        boolean deletes = !dryRun && !plan.getDone();
        if (deletes) {
            ProtectionPrompt.confirmPlan(this, yes, "namespace " + target);
            delete(next -> client.unary(NamespacesGrpc.getDeleteMethod(), next), request, plan);
        }
        if (json()) {
            Json json = new Json()
                    .object()
                    .field("namespace", target)
                    .field("deleted", deletes)
                    .object("contents");
            plan.getContentsList().forEach(content -> json.field(content.getKind(), content.getCount()));
            context.println(json.endObject().endObject().take());
        } else if (deletes) {
            context.println("namespace " + target + " deleted");
        }
        return ExitCode.OK;
    }

    /** Applies a plan. An operator who was asked has confirmed only that plan, whereas {@code --yes} covers any data. */
    void delete(
            Function<DeleteNamespaceRequest, DeleteNamespaceResponse> call,
            DeleteNamespaceRequest request,
            DeleteNamespaceResponse plan)
            throws IOException {
        DeleteNamespaceRequest count = request.toBuilder().setDryRun(true).build();
        long planned = plan.getItems();
        if (!yes) {
            DeleteNamespaceResponse now = call.apply(count);
            requireNoGrowth(plan, now);
            planned = now.getItems();
        }
        long deleted = 0;
        int setbacks = 0;
        while (setbacks < MAX_SETBACKS) {
            DeleteNamespaceResponse response = call.apply(request);
            if (response.getDone()) {
                return;
            }
            deleted += response.getItems();
            if (!yes && response.getInUse() && deleted + call.apply(count).getItems() > planned) {
                break;
            }
            if (response.getInUse() || response.getItems() == 0 || deleted > planned) {
                setbacks++;
            }
        }
        throw new LocalFailure(
                "LOCAL_FAILURE",
                "namespace " + target + " is only partly deleted, because clients keep writing to it",
                "Stop them or revoke their permissions, and run the command again.",
                ExitCode.NO);
    }

    /** Compares the kinds that a plan shows. The total would include heartbeats and the results of health checks. */
    private void requireNoGrowth(DeleteNamespaceResponse plan, DeleteNamespaceResponse now) throws IOException {
        // The deletion of an entry turns it into a deleted entry, and adds a version.
        long entriesGone = Math.max(0, count(plan, "entries") - count(now, "entries"));
        for (NamespaceContent content : now.getContentsList()) {
            String kind = content.getKind();
            long confirmed =
                    count(plan, kind) + (List.of("deleted_entries", "versions").contains(kind) ? entriesGone : 0);
            if (content.getCount() > confirmed) {
                throw ProtectionPrompt.outdatedPlan(kind.replace('_', ' ') + " in namespace " + target + ": "
                        + content.getCount() + " (expected: at most " + confirmed + ")");
            }
        }
    }

    private static long count(DeleteNamespaceResponse plan, String kind) {
        return plan.getContentsList().stream()
                .filter(content -> content.getKind().equals(kind))
                .mapToLong(NamespaceContent::getCount)
                .sum();
    }
}
