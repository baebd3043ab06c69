package dev.store.cli.traffic;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.ConfigMethods;
import dev.store.cli.call.TrafficMethods;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.configuration.ChangeAuthorOptions;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store traffic apply} command: publish the traffic policies of a file atomically. */
@Command(
        name = "apply",
        header = "Publish the traffic policies of a file atomically.",
        description = {
            "The file holds one policy in YAML or JSON, or several separated by lines of ---. Each"
                    + " policy names its service.",
            "An invalid policy is rejected, and the error shows its location."
        },
        footer = {
            "",
            "Examples:",
            "  store traffic apply -f payments.yaml",
            "  store traffic apply -f payments.yaml --dry-run     shows what would change",
            "  store traffic apply -f payments.yaml --wait        fails if a proxy rejects it",
            "  store traffic apply payments -f canary.yaml        if the file names no service"
        })
final class TrafficApply extends CallCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Service name. Default: the service that the file names.")
    @Nullable
    String service;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            order = 1,
            description = "Policy file, or - for standard input.")
    String file = "";

    @Option(names = "--dry-run", order = 2, description = "Only validate, and show what would change.")
    boolean dryRun;

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final RolloutWait wait = new RolloutWait();

    TrafficApply(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        wait.check(dryRun);
        if (file.isEmpty()) {
            boolean isFile = service != null && service.contains(".");
            throw new IllegalArgumentException("no file (expected: -f " + (isFile ? service : "FILE") + ")");
        }
        List<PolicyFile.Policy> policies = PolicyFile.read(context, file, service);
        if (policies.size() > Limits.CONFIG_RELEASE_ENTRIES) {
            throw new IllegalArgumentException(file + ": " + policies.size() + " policies (expected: at most "
                    + Limits.CONFIG_RELEASE_ENTRIES + " in a file)");
        }
        ConfigPublishRequest.Builder request = ConfigPublishRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment)
                .setDryRun(dryRun);
        for (PolicyFile.Policy policy : policies) {
            request.addDrafts(ConfigDraft.newBuilder()
                    .setKey(PolicyEntries.key(policy.service()))
                    .setType(ConfigType.CONFIG_TYPE_YAML)
                    .setContent(ByteString.copyFromUtf8(policy.text()))
                    .setKeepLabels(true)
                    .setKeepDescription(true));
        }
        ConfigPublishResponse response = client.unary(ConfigMethods.publish(), request.build());
        Map<String, List<String>> notes = new LinkedHashMap<>();
        for (PolicyFile.Policy policy : policies) {
            notes.put(policy.service(), notes(client, policy));
        }
        return PolicyEntries.print(
                this,
                response.getHeader().getRevision(),
                response.getOutcomesList(),
                dryRun,
                notes,
                change -> wait.await(client, change));
    }

    /**
     * Returns the server's notes on a valid policy, for example about a destination service that does not exist yet.
     */
    private List<String> notes(BlockingClient client, PolicyFile.Policy policy) {
        try {
            return client.unary(
                            TrafficMethods.explain(),
                            TrafficExplainRequest.newBuilder()
                                    .setNamespace(namespace())
                                    .setService(policy.service())
                                    .setPolicy(policy.text())
                                    .build())
                    .getNotesList();
        } catch (StoreException e) {
            // The caller may have permission to publish but not to read, and the publish has already succeeded.
            return List.of();
        }
    }
}
