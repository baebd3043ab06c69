package dev.store.cli.programs;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigName;
import dev.store.api.error.StoreException;
import dev.store.cli.command.Context;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.process.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store render} command: keep a file current from entries, keys and healthy instances. */
@Command(
        name = "render",
        header = "Keep a file current from entries, keys and healthy instances.",
        description = {
            "Renders a FreeMarker template, or writes one entry, and does so again after each change. The file is replaced"
                    + " atomically. If the template or the check fails, the old file stays, and `store config receipts`"
                    + " shows the reason. The instance id defaults to $STORE_INSTANCE, or else to a name of this process.",
            "Templates call entry(\"GROUP/NAME\"), value(\"GROUP/NAME\", \"KEY\"), key(\"KEY\"), keys(\"PREFIX\") and"
                    + " service(\"NAME\").",
            "Runs until Ctrl-C, and keeps the file while the cluster is unavailable."
        },
        footer = {
            "",
            "Examples:",
            "  store render --entry pay/limits.yaml --to limits.yaml --once",
            "  store render nginx.conf.ftl --to /etc/nginx/nginx.conf \\",
            "      --check 'nginx -t -c \"$STORE_FILE\"' --reload 'nginx -s reload'"
        })
public final class RenderCommand extends StreamCommand {
    private static final long STOP_MILLIS = 10_000;

    @Parameters(index = "0", arity = "0..1", paramLabel = "TEMPLATE", description = "Template file.")
    @Nullable
    Path template;

    @Option(
            names = "--entry",
            paramLabel = "GROUP/NAME",
            order = 1,
            description = "Write this entry instead of a template.")
    @Nullable
    String entry;

    @Option(names = "--to", required = true, paramLabel = "FILE", order = 2, description = "File to keep current.")
    Path to = Path.of("");

    @Option(
            names = "--check",
            paramLabel = "CMD",
            order = 3,
            description =
                    "Shell command that must accept the new file, \"$STORE_FILE\", before it replaces the old one.")
    @Nullable
    String check;

    @Option(
            names = "--reload",
            paramLabel = "CMD",
            order = 4,
            description = "Shell command to run after the file has changed. It is repeated until it succeeds.")
    @Nullable
    String reload;

    @Option(
            names = "--command-timeout",
            paramLabel = "TIME",
            order = 5,
            description = "Time after which a check or a reload is killed, and counts as failed. Default: 30s.")
    String commandTimeout = "30s";

    @Option(names = "--once", order = 6, description = "Update the file once, and exit.")
    boolean once;

    @Mixin
    final UpdateOptions options = new UpdateOptions();

    public RenderCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(StoreClient client) throws IOException {
        Consumer<String> log = UpdateOptions.log(context);
        RenderedFile file = new RenderedFile(to, content(), shell("check", check), shell("reload", reload), this);
        prepareTarget();
        if (check != null && !check.contains(ShellCommand.FILE_VARIABLE)) {
            log.accept(
                    "--check does not mention \"$STORE_FILE\", the path of the new file, so it may be checking the old one");
        }
        AtomicInteger exitCode = new AtomicInteger(ExitCode.FAILED);
        Thread main = Thread.currentThread();
        try (Inputs inputs = options.inputs(client, this);
                Signals signals = new Signals()) {
            // An interrupt stops a running check or reload, and deletes the candidate.
            Map.of("HUP", 129, "INT", 130, "TERM", 143)
                    .forEach((name, code) -> signals.handle(name, () -> {
                        exitCode.set(code);
                        stop(main, code);
                    }));
            Updater<byte[]> updater = new Updater<>(inputs, file, options, log);
            start(updater, inputs);
            if (!once) {
                updater.follow();
            }
            return ExitCode.OK;
        } catch (InterruptedException e) {
            return exitCode.get();
        }
    }

    /** A template that loops without end ignores the interrupt. */
    private static void stop(Thread main, int exitCode) {
        main.interrupt();
        try {
            main.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(exitCode);
    }

    /** A missing permission or a wrong name ends the command at its start. A new version can cure the other failures. */
    private void start(Updater<byte[]> updater, Inputs inputs) throws InterruptedException {
        try {
            updater.update();
        } catch (Rejection e) {
            if (once || e.exitCode() == ExitCode.DENIED || (entry != null && e.exitCode() == ExitCode.USAGE)) {
                inputs.confirmRejections();
                throw e.asFailure();
            }
            updater.report(e);
        } catch (StoreException e) {
            if (once || ExitCode.of(e.code()) == ExitCode.DENIED) {
                throw e;
            }
            inputs.interrupted(e);
        }
    }

    private Function<Reading, String> content() throws IOException {
        String name = entry;
        if (name != null && template == null) {
            var _ = ConfigName.of(name);
            return reading -> reading.existingEntry(name).text();
        }
        if (name != null || template == null) {
            throw new IllegalArgumentException("give either a TEMPLATE or --entry GROUP/NAME");
        }
        FileTemplate parsed = FileTemplate.read(template);
        if (Files.exists(to) && Files.isSameFile(template, to)) {
            throw new IllegalArgumentException("--to: " + to + " is the template (expected: another file)");
        }
        return parsed::render;
    }

    private @Nullable ShellCommand shell(String role, @Nullable String script) {
        Duration timeout = UpdateOptions.duration("--command-timeout", commandTimeout);
        if (timeout.isZero()) {
            throw new IllegalArgumentException("--command-timeout: 0 (expected: 1ms to 1d)");
        }
        if (script != null && script.isBlank()) {
            throw new IllegalArgumentException("--" + role + " is empty (expected: a shell command)");
        }
        return script == null ? null : new ShellCommand(role, script, timeout);
    }

    private void prepareTarget() {
        try {
            TargetFile.at(to).deleteLeftovers();
        } catch (IOException e) {
            throw new IllegalArgumentException("--to: cannot use " + to + ": " + RenderedFile.describe(e), e);
        }
    }
}
