package dev.store.cli.traffic;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.ConfigMethods;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Text;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code store traffic list} command: list the services that have a policy. */
@Command(name = "list", header = "List the services that have a policy.")
final class TrafficList extends CallCommand {
    private static final Columns<ConfigEntry> COLUMNS = new Columns<ConfigEntry>()
            .field((json, entry) -> json.field("service", entry.getKey().getName())
                    .field("version", entry.getVersion())
                    .field("author", entry.getAuthor())
                    .field("comment", entry.getComment())
                    .field("published_at_ms", entry.getPublishedAtMs())
                    .field("revision", entry.getRevision()))
            .cell("SERVICE", entry -> entry.getKey().getName())
            .cell("VERSION", entry -> Long.toString(entry.getVersion()))
            .rightAligned()
            .cell("PUBLISHED", entry -> Text.time(entry.getPublishedAtMs()))
            .cell("WHO", ConfigText::authorAndPrincipal)
            .cell("WHY", ConfigEntry::getComment)
            .flexible();

    @Mixin
    final ReadFlags read = new ReadFlags();

    TrafficList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigListRequest.Builder request = ConfigListRequest.newBuilder()
                .setNamespace(namespace())
                .setRead(read.options())
                .setGroup(PolicyEntries.GROUP);
        Listing<ConfigEntry> policies = listing("policies", COLUMNS);
        boolean more = true;
        while (more) {
            ConfigListResponse page = client.unary(ConfigMethods.list(), request.build());
            policies.add(page.getEntriesList());
            more = page.getMore();
            if (more) {
                request.setAfter(page.getEntries(page.getEntriesCount() - 1).getKey());
            }
        }
        return policies.print("no service has a traffic policy");
    }
}
