package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store traffic delete} command: delete policies, so that calls go to all instances again. */
@Command(
        name = "delete",
        header = "Delete policies, so that calls go to all instances again.",
        description = "The version history is kept, and `store traffic rollback` restores the last version.")
final class TrafficDelete extends PolicyDelete {

    @Parameters(index = "0..*", arity = "1..*", paramLabel = "SERVICE", description = "Service name.")
    List<String> services = List.of();

    TrafficDelete(Context context) {
        super(context, PolicyKind.TRAFFIC);
    }

    @Override
    List<String> names() {
        return services;
    }
}
