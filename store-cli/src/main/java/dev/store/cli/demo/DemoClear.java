package dev.store.cli.demo;

import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store demo clear} command: remove the sample data. */
@Command(
        name = "clear",
        header = "Remove the sample data that \"store demo fill\" created.",
        description = {
            "Keys, instances and entries that you added stay. Deleted configuration entries keep their history."
        },
        footer = {"", "Examples:", "  store demo clear", "  store demo clear --namespace shop"})
final class DemoClear extends CallCommand {
    DemoClear(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        String namespace = namespace().isEmpty() ? "default" : namespace();
        boolean removed = new SampleData(new SampleCalls(client, namespace)).clear();
        String text = removed
                ? "Removed the sample data from the namespace " + namespace + "."
                : "The namespace " + namespace + " has no sample data.";
        context.println(
                json()
                        ? new Json()
                                .object()
                                .field("removed", removed)
                                .endObject()
                                .take()
                        : text);
        return ExitCode.OK;
    }
}
