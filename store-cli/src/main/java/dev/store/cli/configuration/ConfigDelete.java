package dev.store.cli.configuration;

import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config delete} command: delete entries atomically. */
@Command(
        name = "delete",
        header = "Delete entries atomically.",
        description =
                "Retained versions remain readable by number. If you publish the entry again, its version numbers continue.")
final class ConfigDelete extends CallCommand {
    @Parameters(index = "0..*", arity = "1..*", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    List<String> entries = List.of();

    @Option(
            names = "--expect",
            paramLabel = "VERSION",
            order = 1,
            description = "Delete only if this is the newest version. Requires a single entry.")
    @Nullable
    String expect;

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ProtectionPrompt protection = new ProtectionPrompt();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigDelete(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (expect != null && entries.size() > 1) {
            throw new IllegalArgumentException("--expect with " + entries.size() + " entries (expected: one)");
        }
        ConfigDeleteRequest.Builder request = ConfigDeleteRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .addAllAllow(protection.allowed())
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment);
        for (String entry : entries) {
            ConfigDeletion.Builder deletion = ConfigDeletion.newBuilder().setKey(ConfigText.key(entry));
            if (expect != null) {
                deletion.setExpectedVersion(ShortNumbers.version(client, namespace(), entry, expect));
            }
            request.addDeletions(deletion);
        }
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setDelete(request));
        }
        ConfigDeleteResponse response = protection.send(
                context,
                confirmed -> client.unary(
                        ConfigGrpc.getDeleteMethod(),
                        request.addAllAllow(confirmed).build()),
                ConfigDeleteResponse::getWarningsList);
        ConfigText.printOutcomes(this, response.getHeader().getRevision(), response.getOutcomesList(), false);
        return ExitCode.OK;
    }
}
