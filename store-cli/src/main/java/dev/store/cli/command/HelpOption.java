package dev.store.cli.command;

import picocli.CommandLine.Option;

/** The {@code --help} option of every command. */
public final class HelpOption {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            order = 110,
            description = "Show this help.")
    boolean requested;
}
