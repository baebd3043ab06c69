package dev.store.cli.regions;

import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.ResponseHeader;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.ConnectionOptions;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import picocli.CommandLine.Parameters;

/** Base class of the commands that change one link or its imports. */
abstract class LinkCommand extends CallCommand {

    /** The member asks the other region, and this leaves each of three members the time to find that it does not respond. */
    private static final long DEFAULT_TIMEOUT_MILLIS = 45_000;

    @Parameters(index = "0", paramLabel = "REGION", description = "The other region, by its cluster.region.")
    String region = "";

    LinkCommand(Context context) {
        super(context);
    }

    @Override
    protected BlockingClient blockingClient() {
        return blockingClient(cluster.endpoints(context.environment()), cluster.timeoutMillis(DEFAULT_TIMEOUT_MILLIS));
    }

    /** Fails if the user has named a namespace, and so expects a smaller effect than the command has. */
    static void refuseNamespace(ConnectionOptions options, String reason) {
        if (options.hasNamespaceOption()) {
            throw new IllegalArgumentException("--namespace: not allowed, because " + reason);
        }
    }

    /** The namespace as the status names it. */
    final String namedNamespace() {
        return namespace().isEmpty() ? "default" : namespace();
    }

    /** Prints a line unless the output is JSON. */
    final void say(String line) throws IOException {
        if (!json()) {
            context.println(Text.escapeControls(line));
        }
    }

    /** Prints the JSON document of a change, if that is the output. */
    final int finish(ResponseHeader header, CopyDifferences differences) throws IOException {
        if (json()) {
            Json document = new Json().object().field("revision", header.getRevision());
            context.println(RegionText.write(document, differences).endObject().take());
        }
        return ExitCode.OK;
    }
}
