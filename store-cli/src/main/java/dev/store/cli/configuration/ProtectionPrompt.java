package dev.store.cli.configuration;

import dev.store.api.configuration.Harm;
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
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Sends a change of configuration. If the cluster refuses it as harmful, a user at a terminal is asked whether to allow the harm. */
public final class ProtectionPrompt {
    @Option(
            names = {"-y", "--yes"},
            order = 30,
            description = "Ask no question. It allows the harms lost-protection and lost-readers, but no others.")
    boolean yes;

    @Mixin
    final AllowOption allow = new AllowOption();

    /** The value for the field {@code allow} of a write. */
    public List<String> allowed() {
        Stream<Harm> confirmed = yes ? Stream.of(Harm.LOST_PROTECTION, Harm.LOST_READERS) : Stream.empty();
        return Stream.concat(allow.harms.stream(), confirmed.map(Harm::id))
                .distinct()
                .toList();
    }

    /**
     * Sends the change, and prints the warnings of its response.
     *
     * @param call sends the request, which has the {@linkplain #allowed allowed} harms, and adds the given ones
     */
    public <R> R send(Context context, Function<List<String>, R> call, Function<R, List<String>> warnings)
            throws IOException {
        R response;
        try {
            response = call.apply(List.of());
        } catch (StoreException e) {
            String harms = e.details().get(Harm.DETAIL);
            if (harms == null || yes || !isInteractive(context)) {
                throw e;
            }
            confirm(context, String.valueOf(e.getMessage()));
            response = call.apply(List.of(harms.split(",", -1)));
        }
        ContentWarnings.fromServer(context, warnings.apply(response));
        return response;
    }

    @SuppressWarnings("SystemConsoleNull") // On Java 25, System.console() is null without a terminal.
    static boolean isInteractive(Context context) {
        // Some CI systems give their scripts a pseudo-terminal.
        return context.terminal().err() && !context.environment().containsKey("CI") && System.console() != null;
    }

    private static void confirm(Context context, String refusal) throws IOException {
        String harms = refusal.replaceAll("\\p{Cc}", "?").replaceFirst("; to make the change anyway.*", "");
        context.err().println("This change does harm:\n  " + harms.replace("; ", "\n  "));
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
            throw new LocalFailure("LOCAL_FAILURE", "the change was not made", "Enter y to confirm.", ExitCode.NO);
        }
    }
}
