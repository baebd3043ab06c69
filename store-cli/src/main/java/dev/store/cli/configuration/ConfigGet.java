package dev.store.cli.configuration;

import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config get} command: print the content of an entry. */
@Command(
        name = "get",
        header = "Print the content of an entry.",
        footer = {
            "",
            "Examples:",
            "  store config get pay/limits.yaml",
            "  store config get pay/limits.yaml --version 3",
            "  store config get pay/app.yaml --resolve            with placeholders resolved",
            "  store config get pay/app.yaml --as i-1 --as-label zone=b"
        })
final class ConfigGet extends CallCommand {
    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    @Option(
            names = "--version",
            paramLabel = "N",
            order = 1,
            description = "Version to print, or its last digits, as in ..100. Default: the newest.")
    String version = "0";

    @Option(names = "--resolve", order = 2, description = "Resolve placeholders such as $${group/name:key}.")
    boolean resolve;

    @Option(names = "--tree", order = 3, description = "Print structured content as JSON.")
    boolean tree;

    @Mixin
    final ConfigIdentity identity = new ConfigIdentity();

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigGet(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigGetRequest.Builder request = ConfigGetRequest.newBuilder()
                .setNamespace(namespace())
                .setRead(read.options())
                .setKey(ConfigText.key(entry))
                .setVersion(ShortNumbers.version(client, namespace(), entry, version))
                .setResolve(resolve)
                .setWithJson(tree);
        if (identity.given()) {
            request.setSeenBy(identity.instance());
        }
        ConfigGetResponse response = client.unary(ConfigGrpc.getGetMethod(), request.build());
        if (json()) {
            Json json = new Json()
                    .object()
                    .field("header_revision", response.getHeader().getRevision())
                    .field("newest_version", response.getNewestVersion())
                    .field("gray_version", response.getGrayVersion());
            context.println(ConfigText.fields(json, response.getEntry(), true)
                    .endObject()
                    .take());
            return ExitCode.OK;
        }
        if (response.getEntry().getDeleted()) {
            context.err()
                    .println("store: " + entry + ": version "
                            + response.getEntry().getVersion() + " is a deletion");
            return ExitCode.OK;
        }
        if (tree && response.getEntry().getJson().isEmpty()) {
            throw new IllegalArgumentException("--tree: content of type "
                    + ConfigText.type(ConfigTypes.of(response.getEntry()))
                    + " (expected: json, single-document yaml, toml, properties, ini or dotenv,"
                    + " within the limits for structured content)");
        }
        var content = tree ? response.getEntry().getJson() : response.getEntry().getContent();
        if (!context.terminal().out()) {
            content.writeTo(context.out());
            return ExitCode.OK;
        }
        String text = ConfigText.escapeForTerminal(context, content.toStringUtf8());
        context.print(text.endsWith("\n") ? text : text + "\n");
        return ExitCode.OK;
    }
}
