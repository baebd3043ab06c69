package dev.store.cli.traffic;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store traffic get} command: print the policy of a service, as it was written. */
@Command(name = "get", header = "Print the policy of a service, as it was written.")
final class TrafficGet extends CallCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Option(names = "--version", paramLabel = "N", order = 1, description = "Version to print. Default: the newest.")
    long version;

    @Mixin
    final ReadFlags read = new ReadFlags();

    TrafficGet(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigGetResponse response = PolicyEntries.call(
                client,
                ConfigMethods.get(),
                ConfigGetRequest.newBuilder()
                        .setNamespace(namespace())
                        .setRead(read.options())
                        .setKey(PolicyEntries.key(service))
                        .setVersion(version)
                        .build());
        ConfigEntry entry = response.getEntry();
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("service", service)
                    .field("version", entry.getVersion())
                    .field("newest_version", response.getNewestVersion())
                    .field("revision", entry.getRevision())
                    .field("deleted", entry.getDeleted())
                    .bytes("content", entry.getContent())
                    .endObject()
                    .take());
            return ExitCode.OK;
        }
        String text = ConfigText.escapeForTerminal(context, entry.getContent().toStringUtf8());
        context.print(text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
        return ExitCode.OK;
    }
}
