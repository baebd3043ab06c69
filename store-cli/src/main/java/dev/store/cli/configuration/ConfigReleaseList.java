package dev.store.cli.configuration;

import dev.store.api.v1.ConfigRelease;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store config release list} command: list the staged releases, newest first. */
@Command(name = "list", header = "List the staged releases, newest first.")
final class ConfigReleaseList extends CallCommand {
    ConfigReleaseList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<ConfigRelease> releases = listing("releases", ReleaseText.COLUMNS);
        releases.add(new ReleaseClient(new ConfigNamespace(client, namespace(), "")).list());
        return releases.print("no staged releases");
    }
}
