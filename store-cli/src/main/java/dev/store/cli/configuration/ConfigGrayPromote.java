package dev.store.cli.configuration;

import com.google.common.base.Ascii;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config gray promote} command: promote the canary version to all instances. */
@Command(
        name = "promote",
        header = "Promote the canary version to all instances.",
        description = {
            "A version that an instance has rejected is not promoted, unless you pass --allow rejected-version.",
            "With --wait, the command first waits until all selected instances run the canary version, and stay healthy"
                    + " for the --soak time. If they do not, if there is none, or if one has rejected it, nothing"
                    + " is promoted and the exit code is 3. An instance that fails or disappears also aborts the release.",
            "After promoting, it waits until all subscribers run the version. If they do not, the exit" + " code is 1.",
            "A member that does not respond for 10 s is ignored, because its subscribers have moved to"
                    + " other members."
        })
final class ConfigGrayPromote extends ConfigGrayChange {
    /** A program that fails while it starts may already have acknowledged the version. */
    private static final long DEFAULT_SOAK_MILLIS = 10_000;

    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            order = 1,
            description = "Total time to wait for subscribers to acknowledge the version, such as 1m.")
    @Nullable
    String wait;

    @Option(
            names = "--soak",
            paramLabel = "TIME",
            order = 2,
            description =
                    "How long the instances must run the version and stay healthy. Default: half of --wait, at most 10s.")
    @Nullable
    String soak;

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigGrayPromote(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        long millis = wait == null ? 0 : Durations.parseMillis("--wait", wait);
        if (soak != null && wait == null) {
            throw new IllegalArgumentException("--soak without --wait (expected: both)");
        }
        long soakNanos = TimeUnit.MILLISECONDS.toNanos(
                soak == null ? Math.min(DEFAULT_SOAK_MILLIS, millis / 2) : Durations.parseMillis("--soak", soak));
        long deadline = System.nanoTime() + millis * 1_000_000;
        RolloutStatus rolloutStatus = new RolloutStatus(client, namespace(), entry);
        long tested =
                wait == null ? 0 : tested(client, rolloutStatus.awaitCanary(deadline, Duration.ofNanos(soakNanos)));
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setPromoteGray(request(tested, List.of())));
        }
        ConfigGrayResponse response = protection.send(
                context,
                confirmed -> client.unary(ConfigGrpc.getPromoteGrayMethod(), request(tested, confirmed)),
                ConfigGrayResponse::getWarningsList);
        int code = print(entry, response, "promoted");
        String late = millis > 0 ? rolloutStatus.awaitAll(deadline + soakNanos) : "";
        if (late.isEmpty()) {
            return code;
        }
        context.err().println("store: the version was promoted; " + late);
        return ExitCode.NO;
    }

    /** Returns the version that has passed, or fails. Without one, a promotion could take a version that another user has just started. */
    private long tested(BlockingClient client, RolloutStatus.Trial trial) {
        if (trial.version() == 0) {
            throw new LocalFailure(
                    ErrorCode.GRAY_NOT_FOUND.name(),
                    "nothing was promoted; " + entry + " has no canary release" + lastAbort(client),
                    "",
                    ExitCode.NO);
        } else if (trial.obstacle().isEmpty()) {
            return trial.version();
        } else if (trial.failed()) {
            client.unary(
                    ConfigGrpc.getAbortGrayMethod(),
                    endRequest(entry, List.of()).toBuilder()
                            .setExpectedVersion(trial.version())
                            .setComment(Ascii.truncate(trial.obstacle(), Limits.CONFIG_TEXT_CHARACTERS, "..."))
                            .build());
        }
        throw new LocalFailure(
                ErrorCode.DEADLINE_EXCEEDED.name(),
                "nothing was promoted; " + trial.obstacle(),
                trial.failed()
                        ? "The canary release was aborted, so all instances get the old version again."
                        : "See `store config receipts " + entry
                                + "`. Correct the version, wait longer, or abort the release.",
                ExitCode.UNAVAILABLE);
    }

    private String lastAbort(BlockingClient client) {
        ConfigEntry last = client.unary(
                        ConfigGrpc.getHistoryMethod(),
                        ConfigHistoryRequest.newBuilder()
                                .setNamespace(namespace())
                                .setKey(ConfigText.key(entry))
                                .setLimit(1)
                                .build())
                .getVersions(0);
        return last.getGray() && last.getCanaryStepsCount() > 0
                ? ", because version " + last.getVersion() + " was aborted: "
                        + Text.escapeControls(
                                last.getCanaryStepsList().getLast().getComment())
                : "";
    }

    /** Requires the version that was waited for, because another user may have replaced it since. */
    private ConfigEndGrayRequest request(long tested, List<String> confirmed) {
        ConfigEndGrayRequest request = endRequest(entry, confirmed).toBuilder()
                .setOverrideReason(review.overrideReason())
                .build();
        return tested == 0 || request.hasExpectedVersion()
                ? request
                : request.toBuilder().setExpectedVersion(tested).build();
    }
}
