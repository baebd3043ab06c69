package dev.store.cli.traffic;

import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigGrpc;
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

/** The implementation of {@code store traffic delete} and {@code store gateway delete}. */
abstract class PolicyDelete extends CallCommand {
    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ProtectionPrompt protection = new ProtectionPrompt();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    @Mixin
    final RolloutWait wait = new RolloutWait();

    private final PolicyKind kind;

    PolicyDelete(Context context, PolicyKind kind) {
        super(context);
        this.kind = kind;
    }

    /** The names from the command line. */
    abstract List<String> names();

    @Override
    protected int run(BlockingClient client) throws IOException {
        wait.check(false);
        ConfigDeleteRequest.Builder request = ConfigDeleteRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .addAllAllow(protection.allowed())
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment);
        names().forEach(name -> request.addDeletions(ConfigDeletion.newBuilder().setKey(kind.key(name))));
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setDelete(request));
        }
        ConfigDeleteResponse response = protection.send(
                context,
                confirmed -> new PolicyEntries(kind)
                        .call(
                                client,
                                ConfigGrpc.getDeleteMethod(),
                                request.addAllAllow(confirmed).build()),
                ConfigDeleteResponse::getWarningsList);
        return new PolicyEntries(kind)
                .print(
                        this,
                        response.getHeader().getRevision(),
                        response.getOutcomesList(),
                        false,
                        Map.of(),
                        change -> wait.await(client, change));
    }
}
