package dev.store.cli.snapshots;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store snapshot save} command: save a consistent snapshot of the cluster's state to a file. */
@Command(
        name = "save",
        header = "Save a consistent snapshot of the cluster's state to a file.",
        description = {
            "The snapshot is written to a temporary file, verified against the member's SHA-256, synced"
                    + " to disk and then renamed to FILE.",
            "It contains all writes that were acknowledged before the command, whichever member serves it.",
            "Only you can read FILE. A pipe, such as /dev/stdout, is written directly."
        },
        footer = {
            "",
            "Examples:",
            "  store snapshot save backup.store",
            "  store snapshot save backup.store --endpoints 127.0.0.1:7410   from that member",
            "  store snapshot save rescue.store --stale                      after a permanent loss of quorum",
            "  store snapshot save rescue.store --from-data /var/lib/store   from a stopped member"
        })
final class SnapshotSave extends CallCommand {
    private static final long IDLE_TIMEOUT_MILLIS = 30_000;

    @Parameters(index = "0", paramLabel = "FILE", description = "File to write.")
    Path file = Path.of("");

    @Option(
            names = {"-f", "--force"},
            order = 1,
            description = "Overwrite FILE if it exists.")
    boolean force;

    @Option(
            names = "--stale",
            order = 2,
            description = "If there is no quorum, save one member's local state. The latest writes may be missing.")
    boolean stale;

    @Option(
            names = "--from-data",
            paramLabel = "DIR",
            order = 3,
            description = "Read the data directory of a stopped member, including its log. Needs no quorum and no"
                    + " login, and never changes DIR. With --stale, a damaged log is read up to the damage.")
    @Nullable
    Path data;

    SnapshotSave(Context context) {
        super(context);
    }

    @Override
    protected int execute() throws IOException {
        Path directory = data;
        if (directory == null) {
            return super.execute();
        }
        checkFile();
        return new OfflineSave(context, file, directory, stale, json()).run();
    }

    private void checkFile() {
        if (Files.isDirectory(file)) {
            throw new IllegalArgumentException("FILE: " + file + " is a directory (expected: a file)");
        }
        if (Files.exists(file) && !force && !SnapshotTarget.isStream(file)) {
            throw new LocalFailure(
                    "FILE_EXISTS",
                    file + " exists",
                    "Choose another name, or overwrite the file with --force.",
                    ExitCode.CONFLICT);
        }
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        checkFile();
        try (SnapshotDownload download = new SnapshotDownload(SnapshotTarget.open(file), context)) {
            try {
                save(client, download, true);
                return ExitCode.OK;
            } catch (StoreException e) {
                if (!stale || !e.code().retryable()) {
                    throw withHint(e);
                }
                if (download.bytes() == 0) {
                    // The reader of a pipe would take closing and reopening it for the end of the data.
                    save(client, download, false);
                    return ExitCode.OK;
                }
                if (SnapshotTarget.isStream(file)) {
                    throw e; // The reader already has a part of the first attempt.
                }
            }
        }
        try (SnapshotDownload download = new SnapshotDownload(SnapshotTarget.open(file), context)) {
            save(client, download, false);
        }
        return ExitCode.OK;
    }

    private static RuntimeException withHint(StoreException e) {
        return switch (e.code()) {
            case NO_LEADER, NOT_READY, DEADLINE_EXCEEDED ->
                new LocalFailure(
                        e.code().name(),
                        String.valueOf(e.getMessage()),
                        "The cluster has no quorum. If the loss is permanent, use --stale to save one"
                                + " member's local state.",
                        ExitCode.of(e.code()));
            case INTERNAL ->
                new LocalFailure(
                        e.code().name(),
                        String.valueOf(e.getMessage()),
                        "No usable snapshot was saved. See `store status`, or choose another member with --endpoints.",
                        ExitCode.of(e.code()));
            default -> e;
        };
    }

    private void save(BlockingClient client, SnapshotDownload download, boolean onlyCurrent) throws IOException {
        receive(client, download, onlyCurrent);
        download.complete();
        String summary = summary(client, download);
        if (SnapshotTarget.isStream(file)) {
            context.err().println(summary); // Standard output may carry the snapshot.
        } else {
            context.println(summary);
        }
        if (download.maybeBehind()) {
            context.err()
                    .println("The cluster has no quorum: this is the local state of " + client.endpoint()
                            + ". The latest writes may be missing.");
        }
    }

    /** Asks the next member if one cannot write a snapshot, for example because its files are damaged. */
    private void receive(BlockingClient client, SnapshotDownload download, boolean onlyCurrent) throws IOException {
        try {
            client.stream(
                    MaintenanceGrpc.getSnapshotMethod(),
                    SnapshotRequest.newBuilder()
                            .setOnlyCurrent(onlyCurrent)
                            .setHeartbeats(true)
                            .build(),
                    IDLE_TIMEOUT_MILLIS,
                    (SnapshotChunk chunk) -> download.add(chunk));
        } catch (StoreException e) {
            if (e.code() != ErrorCode.INTERNAL || download.bytes() > 0 || !client.skipMember()) {
                throw e;
            }
            context.err().println("warning: " + e.getMessage() + "; trying " + client.endpoint());
            receive(client, download, onlyCurrent);
        }
    }

    private String summary(BlockingClient client, SnapshotDownload download) {
        if (json()) {
            return new Json()
                    .object()
                    .field("file", file.toString())
                    .field("bytes", download.bytes())
                    .field("sha256", download.sha256())
                    .field("revision", download.revision())
                    .field("endpoint", client.endpoint().toString())
                    .field("maybe_behind", download.maybeBehind())
                    .endObject()
                    .take();
        }
        return "saved " + file + ": revision " + download.revision() + ", " + Text.bytes(download.bytes()) + ", sha256 "
                + download.sha256();
    }
}
