package dev.store.cli.services;

import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.ForgetServiceResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store service forget} command: delete a service that has no instances, and its policy. */
@Command(
        name = "forget",
        header = "Delete a service that has no instances, and its policy.",
        description =
                "A service remains listed after its last instance is removed, until you delete it with this command."
                        + " If it has a failover policy or is a standby, remove that first with `store service policy --unset`.")
final class ServiceForget extends CallCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    ServiceForget(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ForgetServiceResponse response = client.unary(
                DiscoveryGrpc.getForgetServiceMethod(),
                ForgetServiceRequest.newBuilder()
                        .setNamespace(namespace())
                        .setOperation(OperationIds.next())
                        .setService(service)
                        .build());
        return printConfirmation("deleted", response.getHeader());
    }
}
