package dev.store.cli.configuration;

import dev.store.cli.command.Context;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give the author and comment of a change, which the history records. */
public final class ChangeAuthorOptions {
    @Option(
            names = "--author",
            paramLabel = "NAME",
            order = 20,
            description = "Author to record in the history. Default: $$STORE_AUTHOR, else $$USER.")
    @Nullable
    String author;

    @Option(
            names = {"-m", "--comment"},
            paramLabel = "TEXT",
            order = 21,
            description = "Comment to record in the history.")
    public String comment = "";

    /** Returns the author from the option or the environment, or an empty string. */
    public String author(Context context) {
        if (author != null) {
            return author;
        }
        String fromEnvironment = context.environment().getOrDefault("STORE_AUTHOR", "");
        return fromEnvironment.isEmpty() ? context.environment().getOrDefault("USER", "") : fromEnvironment;
    }
}
