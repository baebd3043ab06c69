package dev.store.cli.configuration;

import dev.store.api.error.StoreException;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;

/**
 * Sends a change that may remove protection from a traffic policy or a gateway. A user at a terminal is asked first. Otherwise the
 * change is made, and the server's warnings go to standard error.
 */
public final class ProtectionPrompt {
    @Option(
            names = {"-y", "--yes"},
            order = 30,
            description =
                    "Do not ask before removing tls, authorization or jwt, or making an entry secret. Only a user at a terminal is asked.")
    boolean yes;

    /**
     * Sends the change, and prints the warnings of its response.
     *
     * @param call sends the request with the given value of {@code keep_protection}
     */
    public <R> R send(Context context, Function<Boolean, R> call, Function<R, List<String>> warnings)
            throws IOException {
        R response;
        try {
            response = call.apply(!yes && isInteractive(context));
        } catch (StoreException e) {
            if (!"protection removed".equals(e.details().get("reason"))) {
                throw e;
            }
            confirm(context, String.valueOf(e.getMessage()));
            response = call.apply(false);
        }
        ContentWarnings.fromServer(context, warnings.apply(response));
        return response;
    }

    @SuppressWarnings("SystemConsoleNull") // On Java 25, System.console() is null without a terminal.
    static boolean isInteractive(Context context) {
        // Some CI systems give their scripts a pseudo-terminal.
        return context.terminal().err() && !context.environment().containsKey("CI") && System.console() != null;
    }

    private static void confirm(Context context, String lost) throws IOException {
        context.err()
                .println("This change removes protection:\n  "
                        + lost.replaceAll("\\p{Cc}", "?").replace("; ", "\n  "));
        ask(context, "Continue?");
    }

    /** Fails unless {@code --yes} was passed, or the user at the terminal accepts the plan that was shown. */
    public static void confirmPlan(CallCommand command, boolean yes, String target) throws IOException {
        command.context.out().flush();
        if (yes) {
            return;
        }
        if (command.json() || !isInteractive(command.context)) {
            throw new LocalFailure(
                    "INVALID_ARGUMENT",
                    "the plan was not applied",
                    "Pass --yes to apply it without a question, or --dry-run to only show it.",
                    ExitCode.USAGE);
        }
        ask(command.context, "Apply this plan to " + target + "?");
    }

    /** The failure of a command that would remove more than the user has confirmed. */
    public static LocalFailure outdatedPlan(String difference) {
        return new LocalFailure(
                "VERSION_CONFLICT",
                "the plan is out of date: " + difference,
                "Nothing was removed. Run the command again to see the new plan.",
                ExitCode.CONFLICT);
    }

    /** Fails unless the user answers yes. */
    static void ask(Context context, String question) throws IOException {
        context.err().print(question + " [y/N] ");
        context.err().flush();
        String line = new BufferedReader(new InputStreamReader(context.in(), StandardCharsets.UTF_8)).readLine();
        if (line == null || !line.strip().matches("(?i)y|yes")) {
            throw new LocalFailure(
                    "LOCAL_FAILURE", "the change was not made", "Enter y to confirm, or pass --yes.", ExitCode.NO);
        }
    }
}
