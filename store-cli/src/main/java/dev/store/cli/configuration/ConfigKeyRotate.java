package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigRotateKeyRequest;
import dev.store.api.v1.ConfigRotateKeyResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store config key rotate} command: switch to the first master key in the members' key file. */
@Command(
        name = "rotate",
        header = "Switch to the first master key in the members' key file.",
        description = {
            "First give every member a file with the new key and the old one. Afterwards, the members no longer need"
                    + " the old key, but older backups do."
        },
        footer = {"", "Examples:", "  store config key rotate"})
final class ConfigKeyRotate extends CallCommand {
    ConfigKeyRotate(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigRotateKeyResponse response =
                client.unary(ConfigGrpc.getRotateKeyMethod(), ConfigRotateKeyRequest.getDefaultInstance());
        ContentWarnings.fromServer(context, response.getWarningsList());
        return printConfirmation("master key " + response.getFingerprint() + " is in use", response.getHeader());
    }
}
