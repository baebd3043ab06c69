package dev.store.cli.configuration;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** The positional arguments that give an entry's name and new content. */
final class ConfigContent {
    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "CONTENT",
            description = "The content, or - for standard input. Alternatively, use --file.")
    @Nullable
    String content;
}
