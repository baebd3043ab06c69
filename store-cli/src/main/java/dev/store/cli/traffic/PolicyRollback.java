package dev.store.cli.traffic;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.configuration.ChangeAuthorOptions;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.configuration.ReviewOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The implementation of {@code store traffic rollback} and {@code store gateway rollback}. */
abstract class PolicyRollback extends CallCommand {
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VERSION",
            description = "The version to restore. Default: the one before the newest.")
    long version;

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ProtectionPrompt protection = new ProtectionPrompt();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    @Mixin
    final RolloutWait wait = new RolloutWait();

    private final PolicyKind kind;

    PolicyRollback(Context context, PolicyKind kind) {
        super(context);
        this.kind = kind;
    }

    /** The name from the command line. */
    abstract String name();

    @Override
    protected int run(BlockingClient client) throws IOException {
        String name = name();
        wait.check(false);
        ConfigRollbackRequest.Builder request = ConfigRollbackRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .addAllAllow(protection.allowed())
                .setKey(kind.key(name))
                .setToVersion(version)
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment);
        if (version == 0) {
            ConfigHistoryResponse history = new PolicyEntries(kind)
                    .call(
                            client,
                            ConfigGrpc.getHistoryMethod(),
                            ConfigHistoryRequest.newBuilder()
                                    .setNamespace(namespace())
                                    .setKey(kind.key(name))
                                    .build());
            // The expected version prevents the rollback from undoing a concurrent change that the user has not seen.
            request.setToVersion(previousStableVersion(history)).setExpectedVersion(history.getNewestVersion());
        }
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setRollback(request));
        }
        ConfigPublishResponse response = protection.send(
                context,
                confirmed -> new PolicyEntries(kind)
                        .call(
                                client,
                                ConfigGrpc.getRollbackMethod(),
                                request.addAllAllow(confirmed).build()),
                ConfigPublishResponse::getWarningsList);
        return new PolicyEntries(kind)
                .print(
                        this,
                        response.getHeader().getRevision(),
                        response.getOutcomesList(),
                        false,
                        Map.of(name, List.of("same content as version " + request.getToVersion())),
                        change -> {
                            SubscriberWarnings.print(context, client, change, Map.of());
                            return wait.await(client, change);
                        });
    }

    /** Returns the last version before the newest that is neither a canary version nor a deletion. */
    private long previousStableVersion(ConfigHistoryResponse history) {
        return history.getVersionsList().stream()
                .filter(one -> !one.getDeleted() && !one.getGray())
                .mapToLong(ConfigEntry::getVersion)
                .filter(one -> history.getNewestVersion() == 0 || one < history.getNewestVersion())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(kind.describe(name())
                        + ": has no version before the newest (expected: a version to roll back to)"));
    }
}
