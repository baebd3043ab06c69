package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store config gray rule} command: change which instances an active canary release selects. */
@Command(name = "rule", header = "Change which instances an active canary release selects.")
final class ConfigGrayRuleCommand extends ConfigGrayChange {
    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    @Mixin
    final ConfigGrayRuleOptions rule = new ConfigGrayRuleOptions();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigGrayRuleCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigStartGrayRequest.Builder request =
                startRequest(rule).setKey(ConfigText.key(entry)).setOverrideReason(review.overrideReason());
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setStartGray(request));
        }
        ConfigGrayResponse response = protection.send(
                context,
                confirmed -> client.unary(
                        ConfigGrpc.getStartGrayMethod(),
                        request.addAllAllow(confirmed).build()),
                ConfigGrayResponse::getWarningsList);
        return print(entry, response, "gray");
    }
}
