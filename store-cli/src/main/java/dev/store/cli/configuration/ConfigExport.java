package dev.store.cli.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigSchema;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config export} command: export entries to a directory: one file per entry, and a manifest. */
@Command(
        name = "export",
        header = "Export entries to a directory: one file per entry, and a manifest.",
        description = {
            "GROUP/NAME is written to GROUP/NAME.EXT. The extension of its type is added unless the name"
                    + " already has it.",
            "manifest.json holds the types, labels and descriptions. All entries are read at the same revision.",
            "The schemas are written to .schemas/, from where `store config apply` reads them."
        },
        footer = {"", "Examples:", "  store config export backup", "  store config export pay-only --group pay"})
final class ConfigExport extends CallCommand {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "Target directory. It must be new or empty, unless you pass --overwrite.")
    String directory = "";

    @Option(names = "--group", paramLabel = "GROUP", order = 1, description = "Export only this group.")
    String group = "";

    @Option(names = "--overwrite", order = 2, description = "Overwrite an earlier export in the directory.")
    boolean overwrite;

    @Option(
            names = "--reveal",
            order = 3,
            description = "Also export secret entries, unencrypted. By default they are left out.")
    boolean reveal;

    ConfigExport(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ExportDirectory target = new ExportDirectory(Path.of(directory));
        target.prepare(overwrite);
        ConfigListRequest.Builder request = ConfigListRequest.newBuilder()
                .setNamespace(namespace())
                .setGroup(group)
                .setWithContent(true);
        int count = 0;
        boolean more = true;
        while (more) {
            ConfigListResponse page = client.unary(ConfigGrpc.getListMethod(), request.build());
            for (ConfigEntry entry : page.getEntriesList()) {
                request.setAfter(entry.getKey());
                if (entry.getSecret() && !reveal) {
                    context.err()
                            .println("store: skipped: " + ConfigText.name(entry.getKey())
                                    + " is secret; pass --reveal to export it");
                } else {
                    target.write(withContent(client, entry));
                    count++;
                }
            }
            // Read all later pages at the revision of the first page.
            request.setRevision(page.getHeader().getRevision());
            more = page.getMore();
        }
        target.writeSchemas(schemas(client), group);
        target.finish(group);
        context.println(
                json()
                        ? new Json()
                                .object()
                                .field("folder", directory)
                                .field("entries", count)
                                .endObject()
                                .take()
                        : "exported " + Text.count(count, "entry", "entries") + " to " + directory);
        return ExitCode.OK;
    }

    /** Fetches the content if it is missing. Secret entries are listed without it, as are all entries by members of an earlier version. */
    private ConfigEntry withContent(BlockingClient client, ConfigEntry entry) throws IOException {
        return !entry.getMasked() && entry.getContent().size() == entry.getSizeBytes()
                ? entry
                : client.unary(
                                ConfigGrpc.getGetMethod(),
                                ConfigGetRequest.newBuilder()
                                        .setNamespace(namespace())
                                        .setKey(entry.getKey())
                                        .setVersion(entry.getVersion())
                                        .build())
                        .getEntry();
    }

    private List<ConfigSchema> schemas(BlockingClient client) {
        try {
            return new ConfigNamespace(client, namespace(), "").schemas(group);
        } catch (StoreException e) {
            if (e.code() != ErrorCode.RESULT_TOO_LARGE) {
                throw e;
            }
            // Such a namespace could be exported before exports had schemas.
            ContentWarnings.fromServer(context, List.of("the export has no schemas: " + e.getMessage()));
            return List.of();
        }
    }
}
