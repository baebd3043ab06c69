package dev.store.cli.configuration;

import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.SecretEncoding;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.List;

/** The steps that {@code store config publish} adds when an entry becomes secret, or plain again. */
final class SecretChange {
    private SecretChange() {}

    /** Shows a user at a terminal what is lost if entries become secret, and fails unless the user accepts that. Returns whether it asked. */
    static boolean confirm(Context context, BlockingClient client, ConfigPublishRequest request) throws IOException {
        if (!ProtectionPrompt.isInteractive(context)) {
            return false;
        }
        List<String> losses = losses(client, request);
        if (!losses.isEmpty()) {
            ContentWarnings.fromServer(context, losses);
            ProtectionPrompt.ask(context, "Continue?");
        }
        return !losses.isEmpty();
    }

    private static List<String> losses(BlockingClient client, ConfigPublishRequest request) {
        ConfigPublishRequest dryRun = request.toBuilder()
                .clearOperation()
                .setDryRun(true)
                .addAllAllow(Harm.ids())
                .build();
        try {
            return client.unary(ConfigGrpc.getPublishMethod(), dryRun).getWarningsList().stream()
                    .filter(warning -> warning.contains(SecretEncoding.BECOMES_SECRET))
                    .toList();
        } catch (StoreException e) {
            if (e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            // Unlike a publication, a dry run needs the action read.
            return List.of(
                    "if the entry is not secret yet, it loses its history, and its readers without the action reveal");
        }
    }
}
