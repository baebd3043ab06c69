package dev.store.cli.snapshots;

import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.time.Instant;
import java.util.Properties;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code store backup list} command: show the moments that can be restored. */
@Command(
        name = "list",
        header = "Show the moments that can be restored.",
        description = {
            "Each row is a period without a gap. The command needs no cluster and no key. It knows only the damage that the leader has found; `store backup verify` reads every object.",
            "Exits with 1 if nothing can be restored."
        },
        footer = {
            "",
            "Examples:",
            "  store backup list --config /etc/store/store.yaml",
            "  store backup list --set backup.target=/mnt/backups -o json"
        })
final class BackupList extends OfflineCommand {

    @Mixin
    final BackupOptions backup = new BackupOptions();

    BackupList(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        try (SnapshotToolRun tool = new SnapshotToolRun(context, SnapshotToolRun.temporaryDirectory(context))) {
            backup.run(context, tool, "list", new Properties());
            Listing<String[]> windows = windows(this, tool);
            windows.print(
                    "backup.target has no directory CLUSTER/ID with a snapshot; check the setting, and `store status`");
            return windows.isEmpty() ? ExitCode.NO : ExitCode.OK;
        }
    }

    static Listing<String[]> windows(OfflineCommand command, SnapshotToolRun tool) {
        Listing<String[]> windows = new Listing<>(
                command.context,
                command.json(),
                "windows",
                new Columns<String[]>()
                        .text("HISTORY", "history", row -> row[0])
                        .number("FROM", "from_ms", column(1), BackupList::time)
                        .onlyIf(row -> !row[2].equals("0"))
                        .number("TO", "to_ms", column(2), BackupList::time)
                        .onlyIf(row -> !row[2].equals("0"))
                        .number("FROM REV", "from_revision", column(3))
                        .number("TO REV", "to_revision", column(4))
                        .number("SNAPSHOTS", "snapshots", column(5))
                        .number("SIZE", "bytes", column(6), Text::bytes)
                        .text("PARENT", "parent", row -> row[7]));
        windows.add(
                tool.result("windows").lines().map(line -> line.split(" ", -1)).toList());
        return windows;
    }

    private static ToLongFunction<String[]> column(int index) {
        return row -> Long.parseLong(row[index]);
    }

    /** The exact form that {@code --at} accepts. */
    static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
