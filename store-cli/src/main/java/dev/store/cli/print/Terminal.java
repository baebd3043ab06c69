package dev.store.cli.print;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The properties of the user's terminal.
 *
 * <p>{@code bin/store} detects them and passes them in the environment, because the JVM's own detection is slow and
 * differs between versions.
 *
 * @param out whether standard output is a terminal
 * @param err whether standard error is a terminal
 * @param columns the terminal's width; lines are truncated to it only if standard output is a terminal
 * @param colours whether to use colours on standard output
 */
public record Terminal(boolean out, boolean err, int columns, boolean colours) {
    private static final int COLUMNS_DEFAULT = 80;
    private static final int COLUMNS_MIN = 40;

    /** Reads {@code STORE_TTY} (which of {@code out,err} are terminals), {@code STORE_COLUMNS}, {@code NO_COLOR}. */
    public static Terminal of(Map<String, String> environment) {
        String tty = environment.getOrDefault("STORE_TTY", "");
        boolean out = tty.contains("out");
        String noColor = environment.getOrDefault("NO_COLOR", "");
        boolean colours = out && noColor.isEmpty() && !"dumb".equals(environment.get("TERM"));
        return new Terminal(out, tty.contains("err"), columns(environment.get("STORE_COLUMNS")), colours);
    }

    private static int columns(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return COLUMNS_DEFAULT;
        }
        try {
            int columns = Integer.parseInt(text);
            // A pseudo-terminal whose size was never set, as under automation tools, reports 0.
            return columns == 0 ? COLUMNS_DEFAULT : Math.max(COLUMNS_MIN, columns);
        } catch (NumberFormatException e) {
            return COLUMNS_DEFAULT;
        }
    }
}
