package dev.store.cli.traffic;

import dev.store.api.v1.ConfigDiffRequest;
import dev.store.api.v1.ConfigDiffResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.ConfigMethods;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store traffic diff} command: compare two versions of a policy. */
@Command(
        name = "diff",
        header = "Compare two versions of a policy.",
        footer = {
            "",
            "Examples:",
            "  store traffic diff payments           the newest version and the previous one",
            "  store traffic diff payments 3         version 3 and the newest",
            "  store traffic diff payments 3 5"
        })
final class TrafficDiff extends CallCommand {
    private static final int LINES = 3;

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "FROM", description = "The older version.")
    long from;

    @Parameters(index = "2", arity = "0..1", paramLabel = "TO", description = "The newer version. Default: the newest.")
    long to;

    @Mixin
    final ReadFlags read = new ReadFlags();

    TrafficDiff(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigDiffResponse response = PolicyEntries.call(
                client,
                ConfigMethods.diff(),
                ConfigDiffRequest.newBuilder()
                        .setNamespace(namespace())
                        .setRead(read.options())
                        .setKey(PolicyEntries.key(service))
                        .setFromVersion(from)
                        .setToVersion(to)
                        .setContext(LINES)
                        .build());
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("service", service)
                    .field("from_version", response.getFromVersion())
                    .field("to_version", response.getToVersion())
                    .field("diff", response.getUnified())
                    .endObject()
                    .take());
        } else {
            ConfigText.printDiff(context, response.getUnified());
        }
        return ExitCode.OK;
    }
}
