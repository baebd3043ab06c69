package dev.store.cli.traffic;

import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.ConfigMethods;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.configuration.ChangeAuthorOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store traffic delete} command: delete policies, so that calls go to all instances again. */
@Command(
        name = "delete",
        header = "Delete policies, so that calls go to all instances again.",
        description = "The version history is kept, and `store traffic rollback` restores the last version.")
final class TrafficDelete extends CallCommand {
    @Parameters(index = "0..*", arity = "1..*", paramLabel = "SERVICE", description = "Service name.")
    List<String> services = List.of();

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final RolloutWait wait = new RolloutWait();

    TrafficDelete(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        wait.check(false);
        ConfigDeleteRequest.Builder request = ConfigDeleteRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment);
        services.forEach(
                service -> request.addDeletions(ConfigDeletion.newBuilder().setKey(PolicyEntries.key(service))));
        ConfigDeleteResponse response = PolicyEntries.call(client, ConfigMethods.delete(), request.build());
        return PolicyEntries.print(
                this,
                response.getHeader().getRevision(),
                response.getOutcomesList(),
                false,
                Map.of(),
                change -> wait.await(client, change));
    }
}
