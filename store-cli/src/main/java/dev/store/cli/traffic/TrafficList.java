package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;

/** The {@code store traffic list} command: list the services that have a policy. */
@Command(name = "list", header = "List the services that have a policy.")
final class TrafficList extends PolicyList {

    TrafficList(Context context) {
        super(context, PolicyKind.TRAFFIC);
    }
}
