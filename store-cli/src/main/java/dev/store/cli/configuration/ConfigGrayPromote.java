package dev.store.cli.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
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
            "With --wait, the command first waits until all selected instances run the canary version, and keep"
                    + " running it for the --soak time."
                    + " If they do not, if there is none, or if one has rejected it, nothing"
                    + " is promoted and the exit code is 3.",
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
            description = "How long the instances must keep running the version. Default: half of --wait, at most 10s.")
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
        String late = wait != null ? rolloutStatus.await(deadline, true, soakNanos) : "";
        if (!late.isEmpty()) {
            throw new LocalFailure(
                    ErrorCode.DEADLINE_EXCEEDED.name(),
                    "nothing was promoted; " + late,
                    "See `store config receipts " + entry
                            + "`. Correct the version, wait longer, or abort the release.",
                    ExitCode.UNAVAILABLE);
        }

        long tested = rolloutStatus.awaited().getGrayVersion();
        if (review.isRequest()) {
            return review.submit(this, client, ReviewChange.newBuilder().setPromoteGray(request(tested, List.of())));
        }
        ConfigGrayResponse response = protection.send(
                context,
                confirmed -> client.unary(ConfigGrpc.getPromoteGrayMethod(), request(tested, confirmed)),
                ConfigGrayResponse::getWarningsList);
        int code = print(entry, response, "promoted");
        late = millis > 0 ? rolloutStatus.await(deadline + soakNanos, false) : "";
        if (late.isEmpty()) {
            return code;
        }
        context.err().println("store: the version was promoted; " + late);
        return ExitCode.NO;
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
