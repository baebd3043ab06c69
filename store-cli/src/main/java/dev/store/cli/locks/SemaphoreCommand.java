package dev.store.cli.locks;

import dev.store.api.client.StoreClient;
import dev.store.api.locks.LockSpec;
import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store semaphore} command: run a command while holding one permit of a semaphore. */
@Command(
        name = "semaphore",
        header = "Run a command while holding one permit of a semaphore.",
        description = {
            "Works like `store lock`, but allows N holders at a time. While the semaphore is in use, all"
                    + " clients must pass the same N.",
            "`store lock list` and `store lock show` also show semaphores."
        },
        footer = {"", "Examples:", "  store semaphore exports --permits 3 -- ./export.sh"})
public final class SemaphoreCommand extends HoldingCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Semaphore name.")
    String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "Command to run, after --.")
    List<String> command = new ArrayList<>();

    @Option(
            names = "--permits",
            paramLabel = "N",
            required = true,
            order = 1,
            description = "Maximum number of concurrent holders, 1 to 10000.")
    int permits;

    public SemaphoreCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(StoreClient client) throws IOException {
        return hold(client, LockSpec.permit(name, permits), null, command);
    }
}
