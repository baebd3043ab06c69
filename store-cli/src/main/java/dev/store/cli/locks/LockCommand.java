package dev.store.cli.locks;

import dev.store.api.client.StoreClient;
import dev.store.api.locks.LockSpec;
import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store lock} command: run a command under a lock, or hold the lock until Ctrl-C. */
@Command(
        name = "lock",
        header = "Run a command under a lock, or hold the lock until Ctrl-C.",
        description = {
            "Waits until the lock is granted. COMMAND gets the fencing token in $STORE_LOCK_TOKEN and"
                    + " the lock name in $STORE_LOCK_NAME.",
            "The lock is held until COMMAND and the processes that it started have exited.",
            "If the lock is lost or cannot be renewed, they are terminated and the exit code is 5."
                    + " Otherwise the exit code is that of COMMAND.",
            "Without COMMAND, prints the fencing token and holds the lock."
        },
        footer = {
            "",
            "Examples:",
            "  store lock jobs/nightly -- ./nightly.sh",
            "  store lock jobs/nightly --wait 0 -- ./nightly.sh      only if the lock is free",
            "  store lock catalog --shared -- ./report.sh",
            "  store lock jobs/nightly -- sh -c 'store put done 1 --require-lock \"$STORE_LOCK_NAME:$STORE_LOCK_TOKEN\"'",
            "  store lock list",
            "  store lock show jobs/nightly"
        })
public final class LockCommand extends HoldingCommand {
    // Optional, because a subcommand can take its place.
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            description = "Lock name: 1 to 128 characters from A-Z a-z 0-9 . _ - : @ /")
    String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "Command to run, after --.")
    List<String> command = new ArrayList<>();

    @Option(names = "--shared", order = 1, description = "Acquire a shared (read) lock instead of an exclusive one.")
    boolean shared;

    private LockCommand(Context context) {
        super(context);
    }

    /** Builds {@code store lock} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new LockCommand(context))
                .add("list", LockList::new)
                .add("show", LockShow::new);
    }

    @Override
    protected int run(StoreClient client) throws IOException {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("NAME: missing (expected: the name of a lock, or list or show)");
        }
        return hold(client, shared ? LockSpec.shared(name) : LockSpec.exclusive(name), null, command);
    }
}
