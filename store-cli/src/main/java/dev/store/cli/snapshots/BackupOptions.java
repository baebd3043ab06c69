package dev.store.cli.snapshots;

import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give {@code store backup} the settings of a node, which locate the backup. */
final class BackupOptions {

    @Option(
            names = "--config",
            paramLabel = "FILE",
            order = 2,
            description = "Settings file of a node. Variables such as STORE_BACKUP_TARGET override it, as for a node.")
    @Nullable
    String file;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            order = 3,
            description = "One setting, such as backup.target=/mnt/backups; may be repeated.")
    Map<String, String> settings = new LinkedHashMap<>();

    /** Runs an action of the server's {@code BackupTool}, and prints its warnings. */
    void run(Context context, SnapshotToolRun tool, String action, Properties request) throws IOException {
        List<String> arguments = new ArrayList<>(file == null ? List.of() : List.of("--config=" + file));
        settings.forEach((name, value) -> arguments.add("--" + name + "=" + value));
        request.setProperty("action", action);
        request.setProperty("settings", String.join("\n", arguments));
        try (OutputStream out = Files.newOutputStream(tool.file("request"))) {
            request.store(out, null);
        }
        try {
            tool.run(
                    "backup",
                    tool.file("request"),
                    damage -> new LocalFailure("BACKUP_DAMAGED", damage, "Nothing was changed.", ExitCode.NO));
        } finally {
            tool.warnings().stream()
                    .distinct()
                    .forEach(warning -> context.err().println("store: warning: " + Text.escapeControls(warning)));
        }
    }
}
