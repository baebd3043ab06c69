package dev.store.cli.access;

import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.Console;
import java.io.IOException;
import picocli.CommandLine.Option;

/**
 * Reads a password from the terminal or from standard input. A password is never an argument, because other users of
 * the machine can see the command line.
 */
final class Password {
    private static final int MAX_BYTES = 4096;

    @Option(
            names = "--password-stdin",
            order = 1,
            description = "Read the password from standard input instead of prompting for it.")
    boolean fromInput;

    /** Reads the user's current password. */
    String readCurrent(Context context, String user) throws IOException {
        return fromInput ? readFromInput(context) : typed("Password for " + user + ": ");
    }

    /** Reads a new password. On a terminal it must be typed twice. */
    String readNew(Context context, String user) throws IOException {
        if (fromInput) {
            return readFromInput(context);
        }
        String first = typed("New password for " + user + ": ");
        if (!first.equals(typed("Repeat the password: "))) {
            throw new IllegalArgumentException("password: the two entries do not match");
        }
        return first;
    }

    /**
     * The two passwords of a password change.
     *
     * @param current the current password
     * @param next the new password
     */
    record Change(String current, String next) {
        /** Omits the passwords. */
        @Override
        public String toString() {
            return "Change";
        }
    }

    /** Reads the current and the new password. On standard input, each is one line. */
    Change readChange(Context context, String user) throws IOException {
        if (!fromInput) {
            return new Change(readCurrent(context, user), readNew(context, user));
        }
        String[] lines = readFromInput(context).split("\r?\n", -1);
        if (lines.length != 2 || lines[0].isEmpty() || lines[1].isEmpty()) {
            throw new IllegalArgumentException(
                    "passwords: " + (lines.length == 1 ? "one line" : lines.length + " lines")
                            + " on standard input (expected: two lines, the current password and the new one)");
        }
        return new Change(lines[0], lines[1]);
    }

    private static String readFromInput(Context context) throws IOException {
        String text = Input.standardInput(context, MAX_BYTES).toStringUtf8();
        // Remove only the trailing newline that echo adds. Spaces may be part of the password.
        String password = text.endsWith("\r\n")
                ? text.substring(0, text.length() - 2)
                : text.endsWith("\n") ? text.substring(0, text.length() - 1) : text;
        if (password.isEmpty()) {
            throw new IllegalArgumentException("password: empty (expected: a line on standard input)");
        }
        return password;
    }

    @SuppressWarnings("SystemConsoleNull") // On Java 25, System.console() is null without a terminal.
    private static String typed(String prompt) {
        Console console = System.console();
        char[] typed = console == null ? null : console.readPassword("%s", prompt);
        if (typed == null) {
            throw new LocalFailure(
                    "LOCAL_FAILURE",
                    "cannot prompt for the password: there is no terminal",
                    "Pass the password with --password-stdin.",
                    ExitCode.USAGE);
        }
        return new String(typed);
    }
}
