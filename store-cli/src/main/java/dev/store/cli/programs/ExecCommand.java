package dev.store.cli.programs;

import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigName;
import dev.store.api.error.StoreException;
import dev.store.cli.command.Context;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.process.Signals;
import dev.store.cli.process.UserEnvironment;
import dev.store.cli.programs.CommandEnvironment.Reaction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store exec} command: run a command with the values of entries as environment variables. */
@Command(
        name = "exec",
        header = "Run a command with the values of entries as environment variables.",
        description = {
            "The key db.hosts[0] becomes the variable DB_HOSTS_0. Values never pass through a shell. Signals are passed"
                    + " on, and the exit code is that of COMMAND. The instance id defaults to $STORE_INSTANCE, or else to a name of this process.",
            "With --restart, a command that fails to start with new values runs with the old ones again, and"
                    + " `store config receipts` shows the rejection."
        },
        footer = {
            "",
            "Examples:",
            "  store exec --entry pay/app.yaml -- ./migrate",
            "  store exec --entry pay/app.yaml --restart --cache-dir /var/cache/pay -- ./payments --port 8080"
        })
public final class ExecCommand extends StreamCommand {
    private static final List<String> SIGNALS = List.of("HUP", "INT", "QUIT", "TERM", "USR1", "USR2", "WINCH");
    private static final List<String> CREDENTIALS = List.of("STORE_TOKEN", "STORE_CERT", "STORE_KEY");
    private static final List<String> LAUNCHER_VARIABLES = List.of("STORE_TTY", "STORE_COLUMNS", "STORE_LAUNCHER");

    @Parameters(index = "0..*", arity = "1..*", paramLabel = "COMMAND", description = "Command to run, after --.")
    List<String> command = List.of();

    @Option(
            names = "--entry",
            required = true,
            paramLabel = "GROUP/NAME",
            order = 1,
            description = "Entry whose values to pass; may be repeated, and a later entry takes precedence.")
    List<String> entries = new ArrayList<>();

    @Option(names = "--prefix", paramLabel = "TEXT", order = 2, description = "Start of each name, such as APP_.")
    String prefix = "";

    @Option(names = "--restart", order = 3, description = "Restart the command when a value changes.")
    boolean restart;

    @Option(
            names = "--signal",
            paramLabel = "NAME",
            order = 4,
            description = "Send this signal, such as HUP, when a value changes. The command keeps its variables.")
    @Nullable
    String signal;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            order = 5,
            description = "Time between SIGTERM and SIGKILL for COMMAND. Default: 10s.")
    String grace = "10s";

    @Option(
            names = "--min-uptime",
            paramLabel = "TIME",
            order = 6,
            description = "With --restart, a command that exits sooner has failed to start. Default: 5s.")
    String minUptime = "5s";

    @Option(
            names = "--cache-dir",
            paramLabel = "DIR",
            order = 7,
            description = "Save the values here, and start with them if the cluster is unavailable.")
    @Nullable
    Path cacheDirectory;

    @Option(names = "--cache-secrets", order = 8, description = "Also save values that include a secret, unencrypted.")
    boolean cacheSecrets;

    @Option(
            names = "--pass-credentials",
            order = 9,
            description = "Let COMMAND inherit $STORE_TOKEN, $STORE_CERT and $STORE_KEY.")
    boolean passCredentials;

    @Option(
            names = "--ready",
            paramLabel = "COMMAND",
            order = 10,
            description = "With --restart, a shell command that must succeed before a version counts as running.")
    @Nullable
    String ready;

    @Option(
            names = "--ready-timeout",
            paramLabel = "TIME",
            order = 11,
            description = "Reject a version if --ready has not succeeded after this long. Default: 1m.")
    String readyTimeout = "1m";

    @Option(
            names = "--restart-lock",
            paramLabel = "NAME",
            order = 12,
            description = "With --restart, take turns with the other instances that name this semaphore.")
    @Nullable
    String restartLock;

    @Option(
            names = "--restart-permits",
            paramLabel = "N",
            order = 13,
            description = "Number of instances that --restart-lock lets restart at a time. Default: 1.")
    int restartPermits = 1;

    @Option(
            names = "--allow-variable",
            paramLabel = "NAME",
            order = 14,
            description = "Let entries set this variable that can load code, such as PATH; may be repeated.")
    List<String> allowedVariables = new ArrayList<>();

    @Mixin
    final UpdateOptions options = new UpdateOptions();

    /** The inherited variables that entries have replaced, of which the user has been told. */
    private final Set<String> replaced = new HashSet<>();

    public ExecCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(StoreClient client) throws IOException {
        checkOptions();
        Consumer<String> log = UpdateOptions.log(context);
        Supervisor supervisor = new Supervisor(this::builder, UpdateOptions.duration("--grace", grace));
        Inputs inputs = options.inputs(client, this);
        CommandEnvironment environment = new CommandEnvironment(
                entries, prefix, allowedVariables, reaction(inputs), supervisor, cache(inputs, log), log);
        Updater<Map<String, String>> updater = new Updater<>(inputs, environment, options, log);
        // A request to an unresponsive cluster must not delay a signal or the exit.
        Thread thread = new Thread(
                () -> {
                    try (inputs) {
                        follow(updater, environment, inputs, supervisor);
                    } catch (RuntimeException e) {
                        supervisor.fail(e);
                    }
                },
                "store-updater");
        thread.setDaemon(true);
        try (Signals signals = new Signals()) {
            supervisor.forward(signals);
            thread.start();
            int code = supervisor.awaitExit(thread::interrupt);
            if (supervisor.crash().isPresent()) {
                // The report takes two requests.
                thread.join(2 * inputs.timeout().toMillis());
            }
            return code;
        } catch (InterruptedException e) {
            return ExitCode.FAILED;
        } finally {
            thread.interrupt();
        }
    }

    private static void follow(
            Updater<Map<String, String>> updater,
            CommandEnvironment environment,
            Inputs inputs,
            Supervisor supervisor) {
        try {
            if (start(updater, environment, inputs)) {
                updater.follow();
            } else if (supervisor.exitCode().isPresent()) {
                supervisor.end(ExitCode.FAILED);
            } else {
                // The command's own exit code could be 0 after SIGTERM.
                throw new Rejection("stopped the command, because it did not become ready", "").asFailure();
            }
        } catch (InterruptedException e) {
            environment.reportCrash(inputs);
        }
    }

    /**
     * Returns false if the command has failed at once. The cache stands in for an unavailable cluster and for an unusable
     * version, but not for a missing permission.
     */
    private static boolean start(Updater<Map<String, String>> updater, CommandEnvironment environment, Inputs inputs)
            throws InterruptedException {
        try {
            updater.update();
        } catch (Rejection e) {
            if (environment.hasFailedAtFirst()) {
                updater.report(e);
                inputs.confirmRejections();
                return false;
            }
            if (!environment.hasStarted() && (e.exitCode() == ExitCode.DENIED || !environment.startFromCache())) {
                inputs.confirmRejections();
                throw e.asFailure();
            }
            updater.report(e);
        } catch (StoreException e) {
            if (ExitCode.of(e.code()) == ExitCode.DENIED || !environment.startFromCache()) {
                throw e;
            }
            inputs.interrupted(e);
        }
        return true;
    }

    private void checkOptions() {
        entries.forEach(ConfigName::of);
        if (!prefix.isEmpty() && !Variables.isName(prefix)) {
            throw new IllegalArgumentException(
                    "--prefix: \"" + prefix + "\" (expected: letters, digits and _, and no digit first)");
        }
        if (restart && signal != null) {
            throw new IllegalArgumentException("give either --restart or --signal");
        }
        if (!restart && (ready != null || restartLock != null)) {
            throw new IllegalArgumentException("--ready and --restart-lock need --restart");
        }
        if ((ready != null && ready.isBlank()) || (restartLock != null && restartLock.isBlank())) {
            throw new IllegalArgumentException("--ready or --restart-lock: empty (expected: a command, or a name)");
        }
        if (restartPermits < 1 || restartPermits > (restartLock == null ? 1 : Limits.SEMAPHORE_PERMITS)) {
            throw new IllegalArgumentException("--restart-permits: " + restartPermits + " (expected: 1 to "
                    + Limits.SEMAPHORE_PERMITS + ", with --restart-lock)");
        }
        if (cacheSecrets && cacheDirectory == null) {
            throw new IllegalArgumentException("--cache-secrets needs --cache-dir");
        }
    }

    private Reaction reaction(Inputs inputs) {
        String name = signal == null ? null : signal.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
        if (name != null && !SIGNALS.contains(name)) {
            throw new IllegalArgumentException(
                    "--signal: \"" + signal + "\" (expected: one of " + String.join(", ", SIGNALS) + ")");
        }
        StartCheck check = new StartCheck(
                UpdateOptions.duration("--min-uptime", minUptime),
                ready,
                UpdateOptions.duration("--ready-timeout", readyTimeout));
        RestartLock lock = restartLock == null ? null : new RestartLock(inputs, restartLock, restartPermits);
        return new Reaction(restart, restart ? check : StartCheck.NONE, lock, name);
    }

    /** The instance id is not part of the file's name, because it can change with each start. */
    private @Nullable VariableCache cache(Inputs inputs, Consumer<String> log) {
        if (cacheDirectory == null) {
            return null;
        }
        List<String> source = new ArrayList<>(List.of(inputs.client().calls().namespace(), prefix));
        source.addAll(entries);
        inputs.profiles().forEach(profile -> source.add("profile " + profile));
        return new VariableCache(cacheDirectory, source, cacheSecrets, log);
    }

    private ProcessBuilder builder(Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        Map<String, String> environment = builder.environment();
        UserEnvironment.restore(environment);
        LAUNCHER_VARIABLES.forEach(environment::remove);
        if (!passCredentials) {
            CREDENTIALS.forEach(environment::remove);
        }
        variables.forEach((name, value) -> {
            String inherited = environment.put(name, value);
            // A key such as `home` or `user` easily does this by accident.
            if (inherited != null && !inherited.equals(value) && replaced.add(name)) {
                UpdateOptions.log(context).accept("an entry replaces the inherited variable " + name);
            }
        });
        return builder;
    }
}
