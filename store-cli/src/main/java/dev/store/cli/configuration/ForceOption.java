package dev.store.cli.configuration;

import picocli.CommandLine.Option;

/** The option of a command that applies a plan of configuration. */
final class ForceOption {
    @Option(names = "--force", order = 24, description = "The same as --allow broken-references.")
    boolean force;
}
