package dev.store.cli.snapshots;

import dev.store.cli.command.Context;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store snapshot verify} command: check that a snapshot file is intact and can be restored. */
@Command(
        name = "verify",
        header = "Check that a snapshot file is intact and can be restored.",
        description = {
            "Unpacks FILE into TMPDIR, verifies every file and block, and opens the state. It needs no cluster.",
            "Exits with 1 if FILE is damaged or is not a snapshot."
        },
        footer = {
            "",
            "Examples:",
            "  store snapshot verify backup.store",
            "  store snapshot verify backup.store -o json"
        })
final class SnapshotVerify extends OfflineCommand {
    @Parameters(index = "0", paramLabel = "FILE", description = "File or pipe to read.")
    Path file = Path.of("");

    SnapshotVerify(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        if (Files.isDirectory(file) || !Files.isReadable(file)) {
            throw new IllegalArgumentException("FILE: " + file + " cannot be read (expected: a snapshot file)");
        }
        try (SnapshotToolRun tool = new SnapshotToolRun(context, SnapshotToolRun.temporaryDirectory(context))) {
            Path source = SnapshotTarget.isStream(file) ? copyTo(tool.snapshot()) : file;
            tool.run("verify", source, this::damaged);
            long bytes = Files.size(source);
            String sha256 = SnapshotToolRun.digest(source, null);
            context.println(
                    json()
                            ? new Json()
                                    .object()
                                    .field("file", file.toString())
                                    .field("bytes", bytes)
                                    .field("sha256", sha256)
                                    .field("revision", tool.revision())
                                    .endObject()
                                    .take()
                            : "verified " + file + ": revision " + tool.revision() + ", " + Text.bytes(bytes)
                                    + ", sha256 " + sha256);
        }
        return ExitCode.OK;
    }

    /** A zip file cannot be read without seeking. An endless stream of something else must not fill the disk. */
    private Path copyTo(Path copy) throws IOException {
        try (InputStream in = new FileInputStream(file.toFile());
                OutputStream out = Files.newOutputStream(copy)) {
            if (in.read() != 'P' || in.read() != 'K') {
                throw damaged("not a snapshot file");
            }
            out.write(new byte[] {'P', 'K'});
            in.transferTo(out);
        }
        return copy;
    }

    private LocalFailure damaged(String damage) {
        return new LocalFailure(
                "SNAPSHOT_DAMAGED",
                file + ": " + damage,
                "This file cannot be restored. Keep your other backups, and save a new one.",
                ExitCode.NO);
    }
}
