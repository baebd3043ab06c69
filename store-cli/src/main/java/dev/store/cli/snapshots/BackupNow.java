package dev.store.cli.snapshots;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.BackupNowRequest;
import dev.store.api.v1.BackupNowResponse;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store backup now} command: make the leader save a snapshot. */
@Command(
        name = "now",
        header = "Save a snapshot to the continuous backup now.",
        description = {
            "Waits until the leader has saved the snapshot and read it back, by default for up to an hour. The leader then rereads the rest of the backup.",
        },
        footer = {"", "Examples:", "  store backup now", "  store backup now --accept-gaps"})
final class BackupNow extends CallCommand {

    private static final long TIMEOUT_MILLIS = 3_600_000;

    @Option(
            names = "--accept-gaps",
            order = 1,
            description = "Also stop reporting the moments that the backup has lost so far.")
    boolean acceptGaps;

    BackupNow(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        // The long timeout would also be spent on waiting for a cluster that is down.
        if (client.unary(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .getLeader()
                .isEmpty()) {
            throw new StoreException(ErrorCode.NO_LEADER, "no leader is known");
        }
        BackupNowResponse saved;
        try (BlockingClient waiting =
                blockingClient(cluster.endpoints(context.environment()), cluster.timeoutMillis(TIMEOUT_MILLIS))) {
            saved = waiting.unary(
                    MaintenanceGrpc.getBackupNowMethod(),
                    BackupNowRequest.newBuilder().setAcceptGaps(acceptGaps).build());
        }
        if (json()) {
            Json document = new Json()
                    .object()
                    .field("history", saved.getHistory())
                    .field("revision", saved.getRevision())
                    .field("bytes", saved.getSizeBytes())
                    .array("gaps");
            saved.getGapsList().forEach(document::element);
            context.println(document.endArray().endObject().take());
        } else {
            saved.getGapsList().forEach(gap -> context.err().println("store: warning: " + gap));
            context.println("saved and verified revision " + saved.getRevision() + " ("
                    + Text.bytes(saved.getSizeBytes()) + ") in " + saved.getHistory());
        }
        return ExitCode.OK;
    }
}
