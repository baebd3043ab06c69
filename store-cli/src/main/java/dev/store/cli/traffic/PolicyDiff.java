package dev.store.cli.traffic;

import dev.store.api.v1.ConfigDiffRequest;
import dev.store.api.v1.ConfigDiffResponse;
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
import picocli.CommandLine.Parameters;

/** The implementation of {@code store traffic diff} and {@code store gateway diff}. */
abstract class PolicyDiff extends CallCommand {
    private static final int LINES = 3;

    @Parameters(index = "1", arity = "0..1", paramLabel = "FROM", description = "The older version.")
    long from;

    @Parameters(index = "2", arity = "0..1", paramLabel = "TO", description = "The newer version. Default: the newest.")
    long to;

    @Mixin
    final ReadFlags read = new ReadFlags();

    private final PolicyKind kind;

    PolicyDiff(Context context, PolicyKind kind) {
        super(context);
        this.kind = kind;
    }

    /** The name from the command line. */
    abstract String name();

    @Override
    protected int run(BlockingClient client) throws IOException {
        String name = name();
        ConfigDiffResponse response = new PolicyEntries(kind)
                .call(
                        client,
                        ConfigGrpc.getDiffMethod(),
                        ConfigDiffRequest.newBuilder()
                                .setNamespace(namespace())
                                .setRead(read.options())
                                .setKey(kind.key(name))
                                .setFromVersion(from)
                                .setToVersion(to)
                                .setContext(LINES)
                                .build());
        if (json()) {
            context.println(new Json()
                    .object()
                    .field(kind.field(), name)
                    .field("from_version", response.getFromVersion())
                    .field("to_version", response.getToVersion())
                    .field("diff", response.getUnified())
                    .endObject()
                    .take());
        } else {
            ConfigText.printDiff(context, response.getUnified());
        }
        return ExitCode.OK;
    }
}
