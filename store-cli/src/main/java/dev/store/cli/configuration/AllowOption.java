package dev.store.cli.configuration;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option that overrides the cluster's refusal of a harmful change of configuration. */
public final class AllowOption {
    @Option(
            names = "--allow",
            paramLabel = "HARM",
            split = ",",
            order = 29,
            description = "Make the change although it does this harm, which the refusal names. This is audited.")
    public List<String> harms = new ArrayList<>();
}
