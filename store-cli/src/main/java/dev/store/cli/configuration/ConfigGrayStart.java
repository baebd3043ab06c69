package dev.store.cli.configuration;

import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store config gray start} command: start a canary release for the instances that a rule selects. */
@Command(
        name = "start",
        header = "Start a canary release for the instances that a rule selects.",
        description = "An instance must match all parts of the rule. The release replaces any active canary release of"
                + " the entry.",
        footer = {
            "",
            "Examples:",
            "  store config gray start pay/motd 'hello' --instance i-1 --instance i-2",
            "  store config gray start pay/limits.yaml -f new.yaml --for-label zone=b --percent 10 --auto-abort"
        })
final class ConfigGrayStart extends ConfigGrayChange {
    @Mixin
    final ConfigContent target = new ConfigContent();

    @Mixin
    final ConfigDraftOptions options = new ConfigDraftOptions();

    @Mixin
    final ConfigGrayRuleOptions rule = new ConfigGrayRuleOptions();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    @Option(
            names = "--auto-abort",
            order = 20,
            description = "Abort the release when a selected instance rejects the version.")
    boolean autoAbort;

    @Option(
            names = "--auto-abort-after",
            paramLabel = "N",
            order = 21,
            description =
                    "Abort the release when N selected instances have rejected the version, at most 100; 0 means never."
                            + " Default: the setting of the active canary release, else 0.")
    @Nullable
    Integer autoAbortAfter;

    @Option(
            names = "--rejections-from",
            paramLabel = "PRINCIPAL",
            order = 22,
            description = "Abort only on the rejections of this user or token:NAME; may be repeated."
                    + " Default: the setting of the active canary release, else every reader."
                    + " An automatic abort needs it while access control is enforced.")
    List<String> rejectionsFrom = new ArrayList<>();

    ConfigGrayStart(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigStartGrayRequest.Builder request =
                startRequest(rule).addAllRejectionsFrom(rejectionsFrom).setOverrideReason(review.overrideReason());
        if (autoAbort || autoAbortAfter != null) {
            request.setAutoAbort(autoAbortAfter == null ? 1 : autoAbortAfter);
        }
        ConfigDraft draft = options.expecting(options.draft(context, target.entry, target.content), client, namespace())
                .build();
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setStartGray(request.setDraft(draft)));
        }
        ConfigGrayResponse response = protection.send(
                context,
                confirmed -> client.unary(
                        ConfigGrpc.getStartGrayMethod(),
                        request.setDraft(draft).addAllAllow(confirmed).build()),
                ConfigGrayResponse::getWarningsList);

        return print(target.entry, response, "gray");
    }
}
