package dev.store.cli.snapshots;

import java.util.Properties;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which history {@code store backup} reads, and what it accepts there. */
final class HistoryOptions {

    @Option(
            names = "--from",
            paramLabel = "HISTORY",
            order = 4,
            description =
                    "Cluster name or history, as `store backup list` shows it. Default: the setting cluster.name.")
    @Nullable
    String from;

    @Option(
            names = "--allow-unencrypted",
            order = 40,
            description = "Accept objects without encryption although backup.key-file is set.")
    boolean allowUnencrypted;

    /** A request for the server's {@code BackupTool}. */
    Properties request(String moment) {
        Properties request = new Properties();
        request.setProperty("at", moment);
        if (from != null) {
            request.setProperty("from", from);
        }
        if (allowUnencrypted) {
            request.setProperty("allow-unencrypted", "");
        }
        return request;
    }
}
