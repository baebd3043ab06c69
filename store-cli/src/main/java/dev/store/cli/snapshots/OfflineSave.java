package dev.store.cli.snapshots;

import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Implements {@code store snapshot save --from-data}.
 *
 * @param partial whether a damaged log is read only as far as it is intact
 */
record OfflineSave(Context context, Path file, Path data, boolean partial, boolean json) {
    int run() throws IOException {
        if (!Files.isDirectory(data) || !Files.isReadable(data)) {
            throw new IllegalArgumentException(
                    "--from-data: " + data + " is not a directory that you can read (expected: a member's node.data)");
        }
        boolean stream = SnapshotTarget.isStream(file);
        Path parent = stream
                ? SnapshotToolRun.temporaryDirectory(context)
                : Objects.requireNonNull(file.toAbsolutePath().getParent());
        if (Files.exists(parent) && parent.toRealPath().startsWith(data.toRealPath())) {
            throw new IllegalArgumentException((stream ? "TMPDIR: " + parent : "FILE: " + file) + " is inside " + data
                    + " (expected: outside the data directory)");
        }
        try (SnapshotToolRun tool = new SnapshotToolRun(context, parent)) {
            tool.run(partial ? "save-partial" : "save", data, this::damaged);
            String summary;
            try (SnapshotTarget target = SnapshotTarget.open(file)) {
                summary = summary(tool, SnapshotToolRun.digest(tool.snapshot(), target));
                target.commit();
            }
            if (stream) {
                context.err().println(summary);
            } else {
                context.println(summary);
            }
            if (!json) {
                context.out().flush();
                tool.warnings().forEach(warning -> context.err().println("warning: " + warning));
                context.err().println("This is one member's state. Writes that never reached this member are missing.");
            }
        }
        return ExitCode.OK;
    }

    private String summary(SnapshotToolRun tool, String sha256) throws IOException {
        long bytes = Files.size(tool.snapshot());
        if (!json) {
            return "saved " + file + ": revision " + tool.revision() + ", " + Text.bytes(bytes) + ", sha256 " + sha256;
        }
        Json document = new Json()
                .object()
                .field("file", file.toString())
                .field("bytes", bytes)
                .field("sha256", sha256)
                .field("revision", tool.revision())
                .field("data", data.toString())
                .field("maybe_behind", true)
                .array("warnings");
        tool.warnings().forEach(document::element);
        return document.endArray().endObject().take();
    }

    private LocalFailure damaged(String damage) {
        return new LocalFailure(
                "DATA_DAMAGED",
                damage,
                "Nothing was saved. Use another member's directory or a backup"
                        + (partial
                                ? "."
                                : ". If only the log is damaged, add --stale to save the writes before the damage."),
                ExitCode.FAILED);
    }
}
