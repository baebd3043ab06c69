package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.print.Columns;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store config schema list} command: list schemas. */
@Command(name = "list", header = "List schemas.")
final class ConfigSchemaList extends CallCommand {
    private static final Columns<ConfigSchema> COLUMNS = new Columns<ConfigSchema>()
            .field((json, schema) -> json.field("group", schema.getGroup())
                    .field("name", schema.getName())
                    .bytes("schema", schema.getSchema()))
            .cell("TARGET", schema -> new ConfigTarget(schema.getGroup(), schema.getName()).toString())
            .time("SET", "set_at_ms", ConfigSchema::getSetAtMs)
            .text("WHO", "author", ConfigSchema::getAuthor)
            .text("WHY", "comment", ConfigSchema::getComment)
            .flexible();

    @Parameters(index = "0", arity = "0..1", paramLabel = "GROUP", description = "List only this group.")
    @Nullable
    String group;

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigSchemaList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<ConfigSchema> schemas = listing("schemas", COLUMNS);
        schemas.add(client.unary(
                        ConfigGrpc.getListSchemasMethod(),
                        ConfigListSchemasRequest.newBuilder()
                                .setNamespace(namespace())
                                .setReadableOnly(true)
                                .setRead(read.options())
                                .setGroup(group == null ? "" : group)
                                .build())
                .getSchemasList());
        return schemas.print("no schemas");
    }
}
