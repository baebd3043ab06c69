package dev.store.cli.traffic;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.configuration.ChangeAuthorOptions;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.configuration.ReviewOptions;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The implementation of {@code store traffic apply} and {@code store gateway apply}. */
abstract class PolicyApply extends CallCommand {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            order = 1,
            description = "The file to publish, or - for standard input.")
    String file = "";

    @Option(names = "--dry-run", order = 2, description = "Only validate, and show what would change.")
    boolean dryRun;

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ProtectionPrompt protection = new ProtectionPrompt();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    @Mixin
    final RolloutWait wait = new RolloutWait();

    private final PolicyKind kind;

    PolicyApply(Context context, PolicyKind kind) {
        super(context);
        this.kind = kind;
    }

    /** The name from the command line. */
    abstract @Nullable String name();

    /** Asks the server for its notes on a document. */
    abstract List<String> explain(BlockingClient client, PolicyFile.Policy policy);

    @Override
    protected int run(BlockingClient client) throws IOException {
        String name = name();
        wait.check(dryRun);
        if (file.isEmpty()) {
            boolean isFile = name != null && name.contains(".");
            throw new IllegalArgumentException("no file (expected: -f " + (isFile ? name : "FILE") + ")");
        }
        List<PolicyFile.Policy> policies = PolicyFile.read(kind, context, file, name);
        if (policies.size() > Limits.CONFIG_RELEASE_ENTRIES) {
            throw new IllegalArgumentException(file + ": " + policies.size() + " " + kind.plural()
                    + " (expected: at most " + Limits.CONFIG_RELEASE_ENTRIES + " in a file)");
        }
        ConfigPublishRequest.Builder request = ConfigPublishRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .addAllAllow(protection.allowed())
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment)
                .setDryRun(dryRun);
        for (PolicyFile.Policy policy : policies) {
            request.addDrafts(ConfigDraft.newBuilder()
                    .setKey(kind.key(policy.name()))
                    .setType(ConfigType.CONFIG_TYPE_YAML)
                    .setContent(ByteString.copyFromUtf8(policy.text()))
                    .setKeepLabels(true)
                    .setKeepDescription(true));
        }
        if (review.isRequest() && !dryRun) {
            return review.submit(this, client, ReviewChange.newBuilder().setPublish(request));
        }
        ConfigPublishResponse response = protection.send(
                context,
                confirmed -> client.unary(
                        ConfigGrpc.getPublishMethod(),
                        request.addAllAllow(confirmed).build()),
                ConfigPublishResponse::getWarningsList);
        Map<String, List<String>> notes = new LinkedHashMap<>();
        Map<String, String> texts = new LinkedHashMap<>();
        for (PolicyFile.Policy policy : policies) {
            texts.put(policy.name(), policy.text());
            notes.put(policy.name(), notes(client, policy));
        }
        return new PolicyEntries(kind)
                .print(this, response.getHeader().getRevision(), response.getOutcomesList(), dryRun, notes, change -> {
                    SubscriberWarnings.print(context, client, change, texts);
                    return wait.await(client, change);
                });
    }

    /**
     * Returns the server's notes on a valid policy, for example about a destination service that does not exist yet.
     */
    private List<String> notes(BlockingClient client, PolicyFile.Policy policy) {
        try {
            return explain(client, policy);
        } catch (StoreException e) {
            // The caller may have permission to publish but not to read, and the publish has already succeeded.
            return List.of();
        }
    }
}
