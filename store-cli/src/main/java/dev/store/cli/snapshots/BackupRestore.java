package dev.store.cli.snapshots;

import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store backup restore} command: restore a node's data directory, or a part of a running cluster. */
@Command(
        name = "restore",
        header = "Restore the cluster, or a part of it, as it was at a moment.",
        description = {
            "Without a selection, the command creates a node's data directory, which must be empty. Stop all nodes, run it on"
                    + " each voter with the same --at, and start them again.",
            "Users, roles, tokens and the access mode are taken from the end of the backup, so that no revocation is undone.",
            "With a selection such as --namespace, --group, --prefix, --service or --znode, it shows how that data differs from the backup,"
                    + " and then writes it to the running cluster as new versions."
        },
        footer = {
            "",
            "Examples:",
            "  store backup restore --config store.yaml --at 2026-05-04T09:30:00Z",
            "  store backup restore --config store.yaml --at 81234 -n shop --group pay"
        })
final class BackupRestore extends CallCommand {

    private static final int SHOWN_CHANGES = 20;

    @Option(
            names = "--at",
            paramLabel = "MOMENT",
            required = true,
            order = 1,
            description = "A time with its zone, a revision, or `latest`.")
    String at = "";

    @Option(
            names = "--access-at",
            paramLabel = "[HISTORY@]MOMENT",
            order = 39,
            description =
                    "Take users, roles, tokens and the access mode from this moment. Tokens and passwords that were revoked later work again. With a selection, also restore the ACLs of existing znodes.")
    @Nullable
    String accessAt;

    @Option(
            names = "--drill",
            order = 41,
            description = "Mark the data directory as a copy, whose node uploads no backup.")
    boolean drill;

    @Mixin
    final HistoryOptions history = new HistoryOptions();

    @Mixin
    final BackupOptions backup = new BackupOptions();

    @Mixin
    final PartialRestore part = new PartialRestore();

    BackupRestore(Context context) {
        super(context);
    }

    @Override
    protected int execute() throws IOException {
        if (cluster.hasNamespaceOption() || part.hasSelection()) {
            if (drill) {
                throw new IllegalArgumentException(
                        "--drill applies to a data directory (expected: no selection; --dry-run tries a partial restore)");
            }
            if (accessAt != null && !accessAt.equals(at)) {
                throw new IllegalArgumentException(
                        "--access-at: a partial restore can only bring back the ACLs of znodes (expected: the value of --at)");
            }
            part.selection.requireValid();
            part.oldAcls = accessAt != null;
            return super.execute();
        }
        part.requireUnused();
        try (SnapshotToolRun tool = new SnapshotToolRun(context, SnapshotToolRun.temporaryDirectory(context))) {
            Properties request = history.request(at);
            if (drill) {
                request.setProperty("drill", "");
            }
            if (accessAt != null) {
                request.setProperty("access-at", accessAt);
            }
            backup.run(context, tool, "restore", request);
            requireComplete(
                    tool,
                    "The rest of " + title(tool) + " is restored into " + tool.result("data")
                            + ". The node serves the secrets once its file has that key.\n"
                            + String.join("\n", summary(tool)));
            if (json()) {
                printJson(tool);
            } else {
                context.println("restored " + title(tool) + " into " + tool.result("data") + " for member "
                        + tool.result("member"));
                for (String line : summary(tool)) {
                    context.println(line);
                }
            }
        }
        return ExitCode.OK;
    }

    private void printJson(SnapshotToolRun tool) throws IOException {
        Json document = fields(tool)
                .field("member", tool.result("member"))
                .field("data", tool.result("data"))
                .field("access_mode", tool.result("access-mode"))
                .field("access_at", tool.result("access-at"))
                .array("access_changes");
        tool.result("access-changes").lines().forEach(document::element);
        context.println(document.endArray().endObject().take());
    }

    /** Says what the restored node holds, and how the other voters get the same state even if the backup grows. */
    private List<String> summary(SnapshotToolRun tool) {
        List<String> lines = new ArrayList<>();
        boolean latest = at.strip().equals("latest");
        if (latest || (accessAt == null && tool.result("access-at").startsWith(tool.result("history") + "@"))) {
            lines.add(end(tool));
        }
        String mode = tool.result("access-mode");
        lines.add("Access mode: " + mode + (mode.equals("enforce") ? "" : ", so every caller has full access")
                + ". Users, roles and tokens are those of " + tool.result("access-at")
                + (accessAt == null ? ", the end of the backup." : "; any later revocation is undone."));
        List<String> changes = tool.result("access-changes").lines().toList();
        if (!changes.isEmpty()) {
            lines.add("Changes of access control that are kept: "
                    + Text.escapeControls(
                            String.join(", ", changes.subList(0, Math.min(SHOWN_CHANGES, changes.size()))))
                    + (changes.size() > SHOWN_CHANGES ? ", and more; -o json lists all." : "."));
        }
        String others = String.join(", ", tool.result("others").lines().toList());
        lines.add(
                others.isEmpty()
                        ? "cluster.members names no other node, so this one starts as a single-node cluster."
                        : "Use --at '" + (latest ? Long.toString(tool.revision()) : at) + "' --from "
                                + tool.result("history") + " --access-at " + tool.result("access-at") + " on " + others
                                + ". Then start the nodes.");
        return lines;
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        long clusterId = part.probe(this, client);
        StatusResponse status = client.unary(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        Properties request = history.request(at);
        request.setProperty("history", status.getHistory());
        request.setProperty("parent", status.getParentHistory());
        // The member may close a connection that is idle while the backup is read.
        client.close();
        try (SnapshotToolRun tool = new SnapshotToolRun(context, SnapshotToolRun.temporaryDirectory(context));
                BlockingClient writer = blockingClient()) {
            backup.run(context, tool, "export", part.select(request, namespace()));
            // With --from and another name, the user has asked for the data of another cluster.
            boolean own = Boolean.parseBoolean(tool.result("own"));
            boolean foreign = Boolean.parseBoolean(tool.result("foreign"));
            if (!own && !foreign && !tool.result("cluster").equals(Long.toString(clusterId))) {
                throw new LocalFailure(
                        "BACKUP_OTHER_CLUSTER",
                        "the backup " + tool.result("history") + " is from another cluster than the one at "
                                + client.endpoint(),
                        "Nothing was changed. Check the context and --endpoints, or pass --from and --set cluster.name=TARGET.",
                        ExitCode.CONFLICT);
            }
            if (!own && !tool.result("history").equals(status.getHistory())) {
                context.err()
                        .println("store: warning: " + tool.result("history") + " is not the history of the cluster at "
                                + client.endpoint());
            }
            return part.run(this, writer, tool, title(tool), fields(tool));
        }
    }

    /** Fails if the rebuilt state has secrets that cannot be decrypted. */
    static void requireComplete(SnapshotToolRun tool, String hint) {
        if (!tool.result("incomplete").isEmpty()) {
            throw LocalFailure.restoreIncomplete(tool.result("incomplete").strip(), hint);
        }
    }

    static String title(SnapshotToolRun tool) {
        long timeMs = Long.parseLong(tool.result("time"));
        return "revision " + tool.revision() + (timeMs == 0 ? "" : " (" + BackupList.time(timeMs) + ")") + " of "
                + tool.result("history");
    }

    /** Says how far the target reaches, because nothing in it shows whether the cluster came further. */
    static String end(SnapshotToolRun tool) {
        long timeMs = Long.parseLong(tool.result("end"));
        return "The backup ends at revision " + tool.result("end-revision")
                + (timeMs == 0 ? "" : ", saved at " + BackupList.time(timeMs))
                + ". It cannot show whether the cluster had later writes.";
    }

    private static Json fields(SnapshotToolRun tool) {
        return new Json()
                .object()
                .field("history", tool.result("history"))
                .field("revision", tool.revision())
                .field("time_ms", Long.parseLong(tool.result("time")));
    }
}
