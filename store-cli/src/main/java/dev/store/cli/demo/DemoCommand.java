package dev.store.cli.demo;

import dev.store.api.client.StoreClient;
import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;

/** The {@code store demo} command: demonstrate Store's features with a small payment system on a running cluster. */
@Command(
        name = "demo",
        header = "Demonstrate Store's features with a small payment system on a running cluster.",
        description = {
            "Three small HTTP servers register as a service, a client balances its calls across them,"
                    + " and one server is killed.",
            "The servers then receive a configuration change and a canary release, and two workers"
                    + " compete for a lock.",
            "The demo uses the namespace \"demo\" and cleans it up afterwards."
        },
        footer = {"", "Examples:", "  store cluster start && store demo"})
public final class DemoCommand extends StreamCommand {
    public DemoCommand(Context context) {
        super(context);
    }

    /** Builds the command with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new DemoCommand(context))
                .add("fill", DemoFill::new)
                .add("clear", DemoClear::new);
    }

    @Override
    protected int run(StoreClient client) throws IOException {
        if (cluster.json()) {
            throw new IllegalArgumentException("--output: json (expected: text; the demo has no JSON output)");
        }
        Demo.run(
                client,
                cluster.config(context.environment()).renewedVariables(context),
                new PrintWriter(new OutputStreamWriter(context.out(), StandardCharsets.UTF_8)));
        return ExitCode.OK;
    }
}
