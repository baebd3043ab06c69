package dev.store.cli.configuration;

import dev.store.api.v1.ConfigRelease;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store config release abort} command: abort a staged release that has not passed its last stage. */
@Command(name = "abort", header = "Abort a staged release. All instances return to the old versions.")
final class ConfigReleaseAbort extends ConfigReleaseCommand {
    @Option(
            names = {"-m", "--comment"},
            paramLabel = "TEXT",
            order = 1,
            description = "Reason to record in the history.")
    String comment = "";

    ConfigReleaseAbort(Context context) {
        super(context);
    }

    @Override
    int run(ReleaseClient releases, ConfigRelease release) throws IOException {
        return abort(releases, release, comment);
    }
}
