package dev.store.cli.configuration;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import com.google.protobuf.ByteString;
import dev.store.api.format.ConfigTypes;
import dev.store.api.format.ProfileDocuments;
import dev.store.api.v1.ConfigEntry;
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
import java.util.List;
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
        var content = tree ? tree(response.getEntry()) : response.getEntry().getContent();
        if (!context.terminal().out()) {
            content.writeTo(context.out());
            return ExitCode.OK;
        }
        String text = ConfigText.escapeForTerminal(context, content.toStringUtf8());
        context.print(text.endsWith("\n") ? text : text + "\n");
        return ExitCode.OK;
    }

    private static ByteString tree(ConfigEntry entry) {
        if (!entry.getJson().isEmpty()) {
            return entry.getJson();
        }
        Gson gson = new GsonBuilder()
                .setObjectToNumberStrategy(ToNumberPolicy.LAZILY_PARSED_NUMBER)
                .serializeNulls()
                .disableHtmlEscaping()
                .create();
        ProfileDocuments documents = entry.getJsonDocuments().isEmpty()
                ? null
                : ProfileDocuments.of(gson.fromJson(entry.getJsonDocuments().toStringUtf8(), List.class));
        if (documents == null) {
            throw new IllegalArgumentException("--tree: content of type " + ConfigText.type(ConfigTypes.of(entry))
                    + " (expected: json, yaml with one document or with Spring profile documents, toml, properties,"
                    + " ini or dotenv, within the limits for structured content)");
        }
        try {
            return ByteString.copyFromUtf8(gson.toJson(documents.values(List.of())));
        } catch (IllegalStateException e) {
            throw new IllegalArgumentException("--tree: " + e.getMessage(), e);
        }
    }
}
