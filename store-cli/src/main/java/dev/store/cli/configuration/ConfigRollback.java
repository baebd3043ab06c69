package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code store config rollback} command: roll back an entry by publishing an old version's content as a new
 * version.
 */
@Command(
        name = "rollback",
        header = "Roll back an entry by publishing an old version's content as a new version.",
        footer = {"", "Examples:", "  store config rollback pay/limits.yaml 3 -m \"5 was wrong\""})
final class ConfigRollback extends CallCommand {
    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    @Parameters(
            index = "1",
            paramLabel = "VERSION",
            description = "The version to restore, or its last digits, as in ..100.")
    String version = "";

    @Option(
            names = "--expect",
            paramLabel = "VERSION",
            order = 1,
            description = "Roll back only if this is the newest version.")
    @Nullable
    String expect;

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ProtectionPrompt protection = new ProtectionPrompt();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigRollback(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigRollbackRequest.Builder request = ConfigRollbackRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .addAllAllow(protection.allowed())
                .setKey(ConfigText.key(entry))
                .setToVersion(ShortNumbers.version(client, namespace(), entry, version))
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment);
        if (expect != null) {
            request.setExpectedVersion(ShortNumbers.version(client, namespace(), entry, expect));
        }
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setRollback(request));
        }
        ConfigPublishResponse response = protection.send(
                context,
                confirmed -> client.unary(
                        ConfigGrpc.getRollbackMethod(),
                        request.addAllAllow(confirmed).build()),
                ConfigPublishResponse::getWarningsList);
        ConfigText.printOutcomes(this, response.getHeader().getRevision(), response.getOutcomesList(), false);
        return ExitCode.OK;
    }
}
