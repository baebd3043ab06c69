package dev.store.cli.configuration;

import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store config schema delete} command: detach a schema. */
@Command(name = "delete", header = "Detach a schema.")
final class ConfigSchemaDelete extends CallCommand {
    @Parameters(index = "0", paramLabel = "TARGET", description = "A group (GROUP) or an entry (GROUP/NAME).")
    String target = "";

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigSchemaDelete(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigDeleteSchemaRequest request = ConfigDeleteSchemaRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .setGroup(ConfigTarget.of(target).group())
                .setName(ConfigTarget.of(target).name())
                .build();
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setDeleteSchema(request));
        }
        var response = client.unary(ConfigGrpc.getDeleteSchemaMethod(), request);
        return printConfirmation("schema of " + target + " deleted", response.getHeader());
    }
}
