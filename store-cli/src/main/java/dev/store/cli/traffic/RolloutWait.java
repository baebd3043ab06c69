package dev.store.cli.traffic;

import dev.store.api.error.StoreException;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.api.v1.XdsRolloutResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Durations;
import dev.store.cli.error.ExitCode;
import java.util.Stack;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The {@code --wait} option of the commands that change traffic policies and gateways. */
public final class RolloutWait {
    private static final String DEFAULT_TIMEOUT = "30s";
    private static final long POLL_MILLIS = 100;

    @Option(
            names = "--wait",
            arity = "0..1",
            paramLabel = "TIME",
            parameterConsumer = OptionalTime.class,
            order = 3,
            description =
                    "Wait until the connected proxies and gRPC clients have accepted the change, for at most TIME."
                            + " The exit code is 1 if a client rejects the change or the wait times out. Default TIME: "
                            + DEFAULT_TIMEOUT + ".")
    @Nullable
    String wait;

    /** Takes the next argument only if it starts like a duration, so that a name can follow {@code --wait}. */
    static final class OptionalTime implements IParameterConsumer {
        private static final Pattern TIME = Pattern.compile("[0-9][0-9.]*[a-z]{0,2}|([0-9]+[a-z]{1,2})+");

        @Override
        @SuppressWarnings("JdkObsolete") // The type is picocli's.
        public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
            boolean given =
                    !arguments.isEmpty() && TIME.matcher(arguments.peek()).matches();
            option.setValue(given ? arguments.pop() : DEFAULT_TIMEOUT);
        }
    }

    /** Validates the option. Call it before anything is published. */
    public void check(boolean dryRun) {
        if (wait != null && dryRun) {
            throw new IllegalArgumentException(
                    "--wait with --dry-run (expected: one of them; a dry run sends nothing)");
        }
        if (wait != null) {
            Durations.parseMillis("--wait", wait);
        }
    }

    /** Waits for the clients, if the option was given. The change is already published, so errors are reported, not thrown. */
    public RolloutReport await(BlockingClient client, XdsRolloutRequest change) {
        if (wait == null) {
            return RolloutReport.NONE;
        }
        long deadline = System.nanoTime() + Durations.parseMillis("--wait", wait) * 1_000_000;
        while (true) {
            XdsRolloutResponse status = null;
            String error = "";
            boolean done;
            try {
                status = client.unary(XdsGrpc.getRolloutMethod(), change);
                done = status.getPending() == 0 && (status.getSilentMembersCount() == 0 || status.getRejected() > 0);
            } catch (StoreException e) {
                error = String.valueOf(e.getMessage());
                done = ExitCode.of(e.code()) != ExitCode.UNAVAILABLE;
            }
            if (done || System.nanoTime() - deadline >= 0 || !pause()) {
                return new RolloutReport(status, error, wait);
            }
        }
    }

    private static boolean pause() {
        try {
            Thread.sleep(POLL_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
