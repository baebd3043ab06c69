package dev.store.bench;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of the {@code bench} command. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = "Benchmarks Store: single components, or a real cluster under load.",
        footer = "%n`bin/bench all` runs the benchmarks whose results the manual quotes.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            RunCommand.class,
            FleetCommand.class,
            SoakCommand.class,
            SummaryCommand.class,
            ZookeeperCommand.class,
            PairedCommand.class,
            CompareCommand.class,
            ReportCommand.class,
            MicroCommand.class,
            SecurityCommand.class,
            BackupCommand.class,
            XdsCommand.class,
            AgeCommand.class,
            MigrateCommand.class,
            InterfacesCommand.class,
            VisibilityCommand.class,
            RotationCommand.class,
            ApplyCommand.class,
            RegionsCommand.class
        })
public final class Bench {
    private Bench() {}

    /** Runs the command. The exit code is 0 on success, 1 on failure, and 2 for invalid arguments. */
    public static void main(String[] args) {
        CommandLine command = new CommandLine(new Bench()).setCaseInsensitiveEnumValuesAllowed(true);
        command.setExecutionExceptionHandler((failure, line, parsed) -> {
            line.getErr().println("bench: " + failure.getMessage());
            if (!(failure instanceof IllegalArgumentException)) {
                failure.printStackTrace(line.getErr());
            }
            return failure instanceof IllegalArgumentException ? 2 : 1;
        });
        System.exit(command.execute(args));
    }
}
