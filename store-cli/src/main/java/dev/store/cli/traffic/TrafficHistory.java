package dev.store.cli.traffic;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.ConfigMethods;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.configuration.ConfigHistory;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store traffic history} command: list the versions of a policy, newest first. */
@Command(name = "history", header = "List the versions of a policy, newest first.")
final class TrafficHistory extends CallCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            order = 1,
            description = "Maximum number of versions, 1 to 1000. Default: 100.")
    int limit;

    @Mixin
    final ReadFlags read = new ReadFlags();

    TrafficHistory(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigHistoryResponse response = PolicyEntries.call(
                client,
                ConfigMethods.history(),
                ConfigHistoryRequest.newBuilder()
                        .setNamespace(namespace())
                        .setRead(read.options())
                        .setKey(PolicyEntries.key(service))
                        .setLimit(limit)
                        .build());
        Listing<ConfigEntry> versions = listing("versions", ConfigHistory.columns(response.getNewestVersion()));
        versions.add(response.getVersionsList());
        return versions.print("no versions", document -> document.field("newest_version", response.getNewestVersion())
                .field("more", response.getMore()));
    }
}
