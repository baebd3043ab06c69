package dev.store.cli.traffic;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigRollbackRequest;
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

/** The {@code store traffic rollback} command: roll back a policy by publishing an old version again. */
@Command(
        name = "rollback",
        header = "Roll back a policy by publishing an old version again.",
        footer = {
            "",
            "Examples:",
            "  store traffic rollback payments           the version before the newest",
            "  store traffic rollback payments 3"
        })
final class TrafficRollback extends CallCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VERSION",
            description = "The version to restore. Default: the one before the newest.")
    long version;

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final RolloutWait wait = new RolloutWait();

    TrafficRollback(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        wait.check(false);
        ConfigRollbackRequest.Builder request = ConfigRollbackRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setKey(PolicyEntries.key(service))
                .setToVersion(version)
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment);
        if (version == 0) {
            ConfigHistoryResponse history = PolicyEntries.call(
                    client,
                    ConfigMethods.history(),
                    ConfigHistoryRequest.newBuilder()
                            .setNamespace(namespace())
                            .setKey(PolicyEntries.key(service))
                            .build());
            // The expected version prevents the rollback from undoing a concurrent change that the user has not seen.
            request.setToVersion(previousStableVersion(history)).setExpectedVersion(history.getNewestVersion());
        }
        ConfigPublishResponse response = PolicyEntries.call(client, ConfigMethods.rollback(), request.build());
        return PolicyEntries.print(
                this,
                response.getHeader().getRevision(),
                response.getOutcomesList(),
                false,
                Map.of(service, List.of("same content as version " + request.getToVersion())),
                change -> wait.await(client, change));
    }

    /** Returns the last version before the newest that is neither a canary version nor a deletion. */
    private long previousStableVersion(ConfigHistoryResponse history) {
        return history.getVersionsList().stream()
                .filter(one -> !one.getDeleted() && !one.getGray())
                .mapToLong(ConfigEntry::getVersion)
                .filter(one -> history.getNewestVersion() == 0 || one < history.getNewestVersion())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("policy of " + service
                        + ": has no version before the newest (expected: a version to roll back to)"));
    }
}
