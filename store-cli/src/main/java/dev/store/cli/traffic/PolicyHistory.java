package dev.store.cli.traffic;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.configuration.ConfigHistory;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The implementation of {@code store traffic history} and {@code store gateway history}. */
abstract class PolicyHistory extends CallCommand {
    @Option(
            names = "--limit",
            paramLabel = "N",
            order = 1,
            description = "Maximum number of versions, 1 to 1000. Default: 100.")
    int limit;

    @Mixin
    final ReadFlags read = new ReadFlags();

    private final PolicyKind kind;

    PolicyHistory(Context context, PolicyKind kind) {
        super(context);
        this.kind = kind;
    }

    /** The name from the command line. */
    abstract String name();

    @Override
    protected int run(BlockingClient client) throws IOException {
        String name = name();
        ConfigHistoryResponse response = new PolicyEntries(kind)
                .call(
                        client,
                        ConfigGrpc.getHistoryMethod(),
                        ConfigHistoryRequest.newBuilder()
                                .setNamespace(namespace())
                                .setRead(read.options())
                                .setKey(kind.key(name))
                                .setLimit(limit)
                                .build());
        Listing<ConfigEntry> versions = listing("versions", ConfigHistory.columns(response.getNewestVersion()));
        versions.add(response.getVersionsList());
        return versions.print(
                "no versions",
                document -> document.field("newest_version", response.getNewestVersion())
                        .field("more", response.getMore()));
    }
}
