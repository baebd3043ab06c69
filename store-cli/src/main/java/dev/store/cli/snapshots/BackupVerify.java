package dev.store.cli.snapshots;

import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.Listing;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store backup verify} command: a restore drill that changes nothing. */
@Command(
        name = "verify",
        header = "Prove that the backup can be restored, with its secrets.",
        description = {
            "Reads every object, restores one moment into TMPDIR, decrypts its secret entries, and deletes the result. It uploads nothing, and needs no cluster.",
            "Objects that were deleted from the end of a backup leave no trace, so it prints where the backup ends.",
            "Exits with 1 if the backup is damaged, has a gap or is too old, and with 9 if a secret cannot be decrypted."
        },
        footer = {"", "Examples:", "  store backup verify --config /etc/store/store.yaml"})
final class BackupVerify extends OfflineCommand {

    /** The age at which the alert StoreBackupTooOld fires. */
    private static final String DEFAULT_MAX_AGE = "15m";

    /** By how much the clock of the leader may be ahead. */
    private static final long SKEW_MILLIS = 60_000;

    @Option(
            names = "--at",
            paramLabel = "MOMENT",
            order = 1,
            description = "The moment to restore: a time with its zone, or a revision. Default: latest.")
    String at = "latest";

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            order = 5,
            description = "Exit with 1 if the backup ends longer ago than this, or in the future. Default: 15m.")
    String maxAge = DEFAULT_MAX_AGE;

    @Mixin
    final BackupOptions backup = new BackupOptions();

    @Mixin
    final HistoryOptions history = new HistoryOptions();

    BackupVerify(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        long maxAgeMillis = Durations.parseMillis("--max-age", maxAge);
        long startMs = System.currentTimeMillis();
        try (SnapshotToolRun tool = new SnapshotToolRun(context, SnapshotToolRun.temporaryDirectory(context))) {
            backup.run(context, tool, "verify", history.request(at));
            Listing<String[]> windows = BackupList.windows(this, tool);
            if (!json()) {
                windows.print("");
            }
            if (!tool.result("problems").isEmpty()) {
                throw new LocalFailure(
                        "BACKUP_DAMAGED",
                        BackupRestore.title(tool) + " can be restored, but:\n  "
                                + (tool.result("problems") + tool.result("incomplete"))
                                        .strip()
                                        .replace("\n", "\n  "),
                        "`store backup now` makes the cluster check its backup, and repair what it can.",
                        ExitCode.NO);
            }
            BackupRestore.requireComplete(tool, "All other data can be restored.");
            ageProblem(Long.parseLong(tool.result("end")), startMs, System.currentTimeMillis(), maxAgeMillis)
                    .ifPresent(BackupVerify::refuseAge);
            long objects = Long.parseLong(tool.result("objects"));
            long bytes = Long.parseLong(tool.result("bytes"));
            long secrets = Long.parseLong(tool.result("secrets"));
            if (json()) {
                return windows.print(
                        "",
                        document -> document.field("history", tool.result("history"))
                                .field("revision", tool.revision())
                                .field("objects", objects)
                                .field("bytes", bytes)
                                .field("secrets", secrets));
            }
            context.println("verified: read " + objects + " objects (" + Text.bytes(bytes) + "), restored "
                    + BackupRestore.title(tool) + ", and decrypted "
                    + Text.count(secrets, "secret entry", "secret entries"));
            context.println(BackupRestore.end(tool));
            return ExitCode.OK;
        }
    }

    /** Says why a backup that was listed between {@code startMs} and {@code nowMs} is not known to be recent. */
    static Optional<String> ageProblem(long endMs, long startMs, long nowMs, long maxAgeMillis) {
        if (endMs - nowMs > SKEW_MILLIS) {
            return Optional.of("the backup ends in the future, at " + BackupList.time(endMs)
                    + ", so its age is unknown; the leader's clock or this machine's is wrong");
        }
        return startMs - endMs > maxAgeMillis
                ? Optional.of("the backup has nothing after " + BackupList.time(endMs))
                : Optional.empty();
    }

    private static void refuseAge(String problem) {
        throw new LocalFailure(
                "BACKUP_NOT_FOUND",
                problem,
                "Check `store status`, and that this is the running cluster's history. For an old backup, raise --max-age.",
                ExitCode.NO);
    }
}
