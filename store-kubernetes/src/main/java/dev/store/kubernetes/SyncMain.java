package dev.store.kubernetes;

import dev.store.api.client.StoreClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The entry point of {@code store kubernetes sync}. */
public final class SyncMain {
    private static final List<String> COMMAND = List.of("kubernetes", "sync");
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    private SyncMain() {}

    /** Runs until the process is stopped. The arguments may start with the command's name. */
    public static void main(String[] arguments) {
        // The JVM would use a host's old addresses for 30 s.
        System.getProperties().putIfAbsent("sun.net.inetaddr.ttl", "2");
        int skipped = arguments.length >= 2 && List.of(arguments).subList(0, 2).equals(COMMAND) ? 2 : 0;
        SyncOptions options = new SyncOptions();
        // An argument such as `--token @FILE` is not a file of arguments.
        CommandLine parser = new CommandLine(options).setExpandAtFiles(false).setUsageHelpWidth(120);
        try {
            ParseResult parsed = parser.parseArgs(Arrays.copyOfRange(arguments, skipped, arguments.length));
            if (!CommandLine.printHelpIfRequested(parsed)) {
                refuseEmptyValues(parsed);
                options.validate();
                run(options);
            }
        } catch (CommandLine.ParameterException | IllegalArgumentException e) {
            System.err.println("error: " + e.getMessage() + "\nSee `store kubernetes sync --help`.");
            System.exit(CommandLine.ExitCode.USAGE);
        } catch (IOException e) {
            System.err.println("error: " + e.getMessage() + "; change --listen");
            System.exit(CommandLine.ExitCode.SOFTWARE);
        }
    }

    /** An empty value usually comes from a variable that is not set, and must not select a default such as all namespaces. */
    static void refuseEmptyValues(ParseResult parsed) {
        for (OptionSpec option : parsed.matchedOptions()) {
            if (option.originalStringValues().contains("")) {
                throw new IllegalArgumentException(
                        option.longestName() + ": empty (expected: a value; an empty one never selects a default)");
            }
        }
    }

    private static void run(SyncOptions options) throws IOException {
        try (StoreClient store = options.store.connect(System.getenv());
                KubernetesConnection kubernetes = KubernetesConnection.open(options)) {
            SyncContext context = SyncContext.of(options, store.calls(), kubernetes.client());
            Election election = new Election(context, store);
            try (StatusServer server = new StatusServer(options.listenAddresses(), election, context.metrics())) {
                Thread main = Thread.currentThread();
                Runtime.getRuntime().addShutdownHook(new Thread(() -> resign(election, main)));
                election.run();
            }
        }
    }

    /** Releases the lock before the process exits, so that a standby does not have to wait for the lease. */
    private static void resign(Election election, Thread main) {
        election.stop();
        try {
            main.join(SHUTDOWN_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
