package dev.store.cli.traffic;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The implementation of {@code store traffic get} and {@code store gateway get}. */
abstract class PolicyGet extends CallCommand {
    @Option(names = "--version", paramLabel = "N", order = 1, description = "Version to print. Default: the newest.")
    long version;

    @Mixin
    final ReadFlags read = new ReadFlags();

    private final PolicyKind kind;

    PolicyGet(Context context, PolicyKind kind) {
        super(context);
        this.kind = kind;
    }

    /** The name from the command line. */
    abstract String name();

    @Override
    protected int run(BlockingClient client) throws IOException {
        String name = name();
        ConfigGetResponse response = new PolicyEntries(kind)
                .call(
                        client,
                        ConfigGrpc.getGetMethod(),
                        ConfigGetRequest.newBuilder()
                                .setNamespace(namespace())
                                .setRead(read.options())
                                .setKey(kind.key(name))
                                .setVersion(version)
                                .build());
        ConfigEntry entry = response.getEntry();
        if (json()) {
            context.println(new Json()
                    .object()
                    .field(kind.field(), name)
                    .field("version", entry.getVersion())
                    .field("newest_version", response.getNewestVersion())
                    .field("revision", entry.getRevision())
                    .field("deleted", entry.getDeleted())
                    .bytes("content", entry.getContent())
                    .endObject()
                    .take());
            return ExitCode.OK;
        }
        String text = ConfigText.escapeForTerminal(context, entry.getContent().toStringUtf8());
        context.print(text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
        return ExitCode.OK;
    }
}
