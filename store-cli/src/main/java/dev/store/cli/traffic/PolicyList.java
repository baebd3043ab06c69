package dev.store.cli.traffic;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.Locale;
import picocli.CommandLine.Mixin;

/** The implementation of {@code store traffic list} and {@code store gateway list}. */
abstract class PolicyList extends CallCommand {
    private Columns<ConfigEntry> columns() {
        return new Columns<ConfigEntry>()
                .field((json, entry) -> json.field(kind.field(), entry.getKey().getName())
                        .field("version", entry.getVersion())
                        .field("author", entry.getAuthor())
                        .field("comment", entry.getComment())
                        .field("published_at_ms", entry.getPublishedAtMs())
                        .field("revision", entry.getRevision()))
                .cell(
                        kind.field().toUpperCase(Locale.ROOT),
                        entry -> entry.getKey().getName())
                .cell("VERSION", entry -> Long.toString(entry.getVersion()))
                .rightAligned()
                .cell("PUBLISHED", entry -> Text.time(entry.getPublishedAtMs()))
                .cell("WHO", ConfigText::authorAndPrincipal)
                .cell("WHY", ConfigEntry::getComment)
                .flexible();
    }

    @Mixin
    final ReadFlags read = new ReadFlags();

    private final PolicyKind kind;

    PolicyList(Context context, PolicyKind kind) {
        super(context);
        this.kind = kind;
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigListRequest.Builder request = ConfigListRequest.newBuilder()
                .setNamespace(namespace())
                .setReadableOnly(true)
                .setRead(read.options())
                .setGroup(kind.group());
        Listing<ConfigEntry> policies = listing(kind.plural(), columns());
        boolean more = true;
        while (more) {
            ConfigListResponse page = client.unary(ConfigGrpc.getListMethod(), request.build());
            policies.add(page.getEntriesList());
            more = page.getMore();
            if (more) {
                request.setAfter(page.getEntries(page.getEntriesCount() - 1).getKey());
            }
        }
        return policies.print(kind.none());
    }
}
