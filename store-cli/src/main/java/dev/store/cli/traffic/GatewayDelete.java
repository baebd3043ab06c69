package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store gateway delete} command: delete gateways, so that their proxies close their ports. */
@Command(
        name = "delete",
        header = "Delete gateways, so that their proxies close their ports.",
        description = "The version history is kept, and `store gateway rollback` restores the last version.")
final class GatewayDelete extends PolicyDelete {

    @Parameters(index = "0..*", arity = "1..*", paramLabel = "GATEWAY", description = "Gateway name.")
    List<String> gateways = List.of();

    GatewayDelete(Context context) {
        super(context, PolicyKind.GATEWAY);
    }

    @Override
    List<String> names() {
        return gateways;
    }
}
