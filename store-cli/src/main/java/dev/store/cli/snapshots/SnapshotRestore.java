package dev.store.cli.snapshots;

import dev.store.cli.command.Context;
import dev.store.cli.command.ServerCommand;
import picocli.CommandLine.Command;

/**
 * A placeholder that lists {@code store snapshot restore} in the help and in completion. bin/store runs the real
 * command.
 */
@Command(name = "restore", header = "Create the data directory of a new cluster from a snapshot file.")
final class SnapshotRestore extends ServerCommand {
    SnapshotRestore(Context context) {
        super(context);
    }
}
