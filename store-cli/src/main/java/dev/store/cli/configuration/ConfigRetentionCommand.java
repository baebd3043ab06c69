package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetRetentionResponse;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.OperationIds;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config retention} command: set how many old versions are kept, and for how long. */
@Command(
        name = "retention",
        header = "Set how many old versions are kept, and for how long.",
        description = "A rule applies to one entry, or to all entries of a group that have no rule of their own.",
        footer = {
            "",
            "Examples:",
            "  store config retention pay --versions 500",
            "  store config retention pay/limits.yaml --age 90d",
            "  store config retention pay --default"
        })
final class ConfigRetentionCommand extends CallCommand {
    @Parameters(index = "0", paramLabel = "TARGET", description = "A group (GROUP) or an entry (GROUP/NAME).")
    String target = "";

    @Option(
            names = "--versions",
            paramLabel = "N",
            order = 1,
            description = "Maximum number of versions, 1 to 10000. Default: 100.")
    int versions;

    @Option(
            names = "--age",
            paramLabel = "TIME",
            order = 2,
            description = "How long to keep a superseded version or a deleted entry, such as 90d. Default: no limit.")
    @Nullable
    String age;

    @Option(names = "--default", order = 3, description = "Remove the rule.")
    boolean none;

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigRetentionCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (none == (versions != 0 || age != null)) {
            throw new IllegalArgumentException("retention (expected: --versions or --age, or else --default)");
        }
        ConfigTarget named = ConfigTarget.of(target);
        ConfigSetRetentionRequest.Builder request = ConfigSetRetentionRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .setGroup(named.group())
                .setName(named.name());
        if (!none) {
            request.setRetention(ConfigRetention.newBuilder()
                    .setMaxVersions(versions)
                    .setMaxAgeMs(age == null ? 0 : Durations.parseMillis("--age", age)));
        }
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setSetRetention(request));
        }
        ConfigSetRetentionResponse response = client.unary(ConfigGrpc.getSetRetentionMethod(), request.build());
        return printConfirmation("retention of " + target + " set", response.getHeader());
    }
}
