package dev.store.jepsen;

import dev.store.harness.HarnessException;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code bin/jepsen}. */
@Command(
        name = "jepsen",
        mixinStandardHelpOptions = true,
        description = "Inject faults into real Store clusters and check that the guarantees hold.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            RunCommand.class,
            PrepareCommand.class,
            CheckCommand.class,
            MatrixCommand.class,
            CampaignCommand.class,
            RegionsCommand.class,
            ModelsCommand.class,
            SeededBugsCommand.class
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:all guarantees held",
            "1:a guarantee was violated",
            "2:invalid arguments",
            "3:inconclusive: too few operations, a fault without effect, or a checker that could not decide",
            "4:the test harness failed"
        })
public final class Jepsen {
    private static final int USAGE = 2;
    private static final int HARNESS_FAILED = 4;

    private Jepsen() {}

    /** Runs the command. */
    public static void main(String[] args) {
        CommandLine command = new CommandLine(new Jepsen());
        command.setExecutionExceptionHandler((failure, line, parsed) -> {
            line.getErr().println("jepsen: " + failure.getMessage());
            if (failure instanceof IllegalArgumentException) {
                return USAGE;
            }
            if (!(failure instanceof HarnessException)) {
                failure.printStackTrace(line.getErr());
            }
            return HARNESS_FAILED;
        });
        System.exit(command.execute(args));
    }
}
