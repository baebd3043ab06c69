package dev.store.cli.process;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Restores the user's variables for child processes. {@code bin/store} runs the CLI in a UTF-8 locale, because the JVM
 * would otherwise decode arguments as ASCII, and with English system messages. It also hides the child's JVM options.
 */
public final class UserEnvironment {
    private UserEnvironment() {}

    /** Reverts the changes that bin/store made to these variables. */
    public static void restore(Map<String, String> environment) {
        for (String name : List.of(
                "LC_ALL", "LC_CTYPE", "LC_MESSAGES", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            @Nullable String before = environment.remove("STORE_" + name);
            if (before == null) {
                continue;
            }
            if (before.isEmpty()) {
                environment.remove(name);
            } else {
                environment.put(name, before);
            }
        }
    }
}
