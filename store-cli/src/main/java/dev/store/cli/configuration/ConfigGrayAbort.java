package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store config gray abort} command: abort a canary release. */
@Command(name = "abort", header = "Abort a canary release. All instances return to the newest stable version.")
final class ConfigGrayAbort extends ConfigGrayChange {
    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    ConfigGrayAbort(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        return print(
                entry,
                protection.send(
                        context,
                        confirmed -> client.unary(ConfigGrpc.getAbortGrayMethod(), endRequest(entry, confirmed)),
                        ConfigGrayResponse::getWarningsList),
                "aborted");
    }
}
