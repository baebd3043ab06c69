package dev.store.cli.configuration;

import dev.store.api.v1.ConfigDiffRequest;
import dev.store.api.v1.ConfigDiffResponse;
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

/** The {@code store config diff} command: compare two versions of an entry. */
@Command(
        name = "diff",
        header = "Compare two versions of an entry.",
        footer = {
            "",
            "Examples:",
            "  store config diff pay/limits.yaml           the newest version and the previous one",
            "  store config diff pay/limits.yaml 3         version 3 and the newest",
            "  store config diff pay/limits.yaml 3 5"
        })
final class ConfigDiff extends CallCommand {
    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "FROM", description = "The older version.")
    String from = "0";

    @Parameters(index = "2", arity = "0..1", paramLabel = "TO", description = "The newer version. Default: the newest.")
    String to = "0";

    @Option(
            names = {"-U", "--unified"},
            paramLabel = "N",
            order = 1,
            defaultValue = "3",
            description = "Number of context lines. Default: ${DEFAULT-VALUE}.")
    int lines = 3;

    @Option(names = "--reveal", order = 2, description = "Show the lines of a secret entry.")
    boolean reveal;

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigDiff(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigDiffResponse response = client.unary(
                ConfigGrpc.getDiffMethod(),
                ConfigDiffRequest.newBuilder()
                        .setNamespace(namespace())
                        .setRead(read.options())
                        .setKey(ConfigText.key(entry))
                        .setFromVersion(ShortNumbers.version(client, namespace(), entry, from))
                        .setToVersion(ShortNumbers.version(client, namespace(), entry, to))
                        .setContext(lines)
                        .setReveal(reveal)
                        .build());
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("from_version", response.getFromVersion())
                    .field("to_version", response.getToVersion())
                    .field("added_lines", response.getAddedLines())
                    .field("removed_lines", response.getRemovedLines())
                    .field("diff", response.getUnified())
                    .field("masked", response.getMasked())
                    .endObject()
                    .take());
        } else {
            ConfigText.printDiff(context, response.getUnified());
            if (response.getMasked()) {
                context.err().println("store: " + entry + " is secret; pass --reveal to see its lines");
            }
        }
        return ExitCode.OK;
    }
}
