package dev.store.cli.keys;

import dev.store.api.v1.CompactRequest;
import dev.store.api.v1.CompactResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store compact} command: compact the history up to a revision. */
@Command(
        name = "compact",
        header = "Compact the history up to a revision.",
        description = {
            "Versions that were overwritten or deleted at or before REVISION can no longer be read or watched.",
            "The state at REVISION itself remains readable."
        },
        footer = {"", "Examples:", "  store compact 1200", "  store compact 1200 --physical --timeout 1m"})
public final class CompactCommand extends CallCommand {
    @Parameters(index = "0", paramLabel = "REVISION", description = "The oldest revision to keep.")
    long revision;

    @Option(
            names = "--physical",
            order = 1,
            description = "Wait until the contacted member has also removed the compacted data from its files.")
    boolean physical;

    public CompactCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        CompactRequest request = CompactRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setRevision(revision)
                .setWaitPhysical(physical)
                .build();
        CompactResponse response = client.unary(KVGrpc.getCompactMethod(), request);
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("revision", response.getHeader().getRevision())
                    .field("compact_revision", revision)
                    .endObject()
                    .take());
        } else {
            context.println("compacted up to revision " + revision);
        }
        return ExitCode.OK;
    }
}
