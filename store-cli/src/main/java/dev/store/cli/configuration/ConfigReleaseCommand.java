package dev.store.cli.configuration;

import dev.store.api.v1.ConfigRelease;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Base class of the commands that name one staged release. */
@Command
abstract class ConfigReleaseCommand extends CallCommand {
    @Parameters(
            index = "0",
            paramLabel = "ID",
            description = "The number of the release, or its last digits, as in ..100.")
    String id = "";

    ConfigReleaseCommand(Context context) {
        super(context);
    }

    @Override
    protected final int run(BlockingClient client) throws IOException {
        ReleaseClient releases = new ReleaseClient(new ConfigNamespace(client, namespace(), ""));
        return run(releases, releases.get(releases.id(id)));
    }

    abstract int run(ReleaseClient releases, ConfigRelease release) throws IOException;

    /** Aborts a release, and waits until its entries can be changed again. */
    final int abort(ReleaseClient releases, ConfigRelease release, String reason) throws IOException {
        releases.abort(release.getId(), reason);
        ConfigRelease aborted = new ReleaseFollower(this, releases, release.getId(), null).follow();
        if (json()) {
            context.println(
                    ReleaseText.fields(new Json().object(), aborted).endObject().take());
        }
        return ExitCode.OK;
    }
}
