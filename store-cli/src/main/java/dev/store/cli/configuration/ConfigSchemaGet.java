package dev.store.cli.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store config schema get} command: print a schema. */
@Command(name = "get", header = "Print a schema.")
final class ConfigSchemaGet extends CallCommand {
    @Parameters(index = "0", paramLabel = "TARGET", description = "A group (GROUP) or an entry (GROUP/NAME).")
    String target = "";

    ConfigSchemaGet(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        for (ConfigSchema schema : client.unary(
                        ConfigGrpc.getListSchemasMethod(),
                        ConfigListSchemasRequest.newBuilder()
                                .setNamespace(namespace())
                                .setGroup(ConfigTarget.of(target).group())
                                .build())
                .getSchemasList()) {
            if (schema.getName().equals(ConfigTarget.of(target).name())) {
                String text =
                        ConfigText.escapeForTerminal(context, schema.getSchema().toStringUtf8());
                context.print(text.endsWith("\n") ? text : text + "\n");
                return ExitCode.OK;
            }
        }
        throw new StoreException(
                ErrorCode.SCHEMA_NOT_FOUND, "schema: " + target + " (expected: an entry or group with a schema)");
    }
}
