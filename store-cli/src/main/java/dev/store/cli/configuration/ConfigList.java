package dev.store.cli.configuration;

import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.NamedValues;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config list} command: list entries. */
@Command(
        name = "list",
        header = "List entries.",
        footer = {"", "Examples:", "  store config list", "  store config list pay --prefix limits --label team=core"})
final class ConfigList extends CallCommand {
    private static final Columns<ConfigEntry> COLUMNS = new Columns<ConfigEntry>()
            .field(ConfigText::fields)
            .cell("ENTRY", entry -> ConfigText.name(entry.getKey()))
            .cell("TYPE", entry -> entry.getDeleted() ? "deleted" : ConfigText.type(ConfigTypes.of(entry)))
            .cell("VERSION", entry -> Long.toString(entry.getVersion()))
            .rightAligned()
            .cell("SIZE", ConfigText::size)
            .rightAligned()
            .cell("PUBLISHED", entry -> Text.time(entry.getPublishedAtMs()))
            .cell("DESCRIPTION", ConfigEntry::getDescription)
            .flexible()
            .cell("LABELS", entry -> ConfigText.labels(entry.getLabelsMap()));

    @Parameters(index = "0", arity = "0..1", paramLabel = "GROUP", description = "List only this group.")
    @Nullable
    String group;

    @Option(names = "--prefix", paramLabel = "TEXT", order = 1, description = "List only names with this prefix.")
    String prefix = "";

    @Option(
            names = {"-l", "--label"},
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 2,
            description = "List only entries with this label; may be repeated.")
    Map<String, String> labels = new LinkedHashMap<>();

    @Option(names = "--deleted", order = 3, description = "Include deleted entries.")
    boolean deleted;

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigListRequest.Builder request = ConfigListRequest.newBuilder()
                .setNamespace(namespace())
                .setReadableOnly(true)
                .setRead(read.options())
                .setGroup(group == null ? "" : group)
                .setNamePrefix(prefix)
                .putAllLabels(labels)
                .setDeleted(deleted);
        Listing<ConfigEntry> entries = listing("entries", COLUMNS);
        boolean more = true;
        while (more) {
            ConfigListResponse page = client.unary(ConfigGrpc.getListMethod(), request.build());
            entries.add(page.getEntriesList());
            more = page.getMore();
            if (more) {
                request.setAfter(page.getEntries(page.getEntriesCount() - 1).getKey());
            }
        }
        return entries.print("no entries");
    }
}
