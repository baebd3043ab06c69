package dev.store.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the {@code store} command as a user would. */
public final class StoreCommand {
    private static final Path GNU_ENV = Path.of("/usr/bin/env");
    private static final Duration LIMIT = Await.TIMEOUT;

    private final Distribution distribution;
    private final Path directory;
    private final Map<String, String> environment;
    private int runs;

    /**
     * Creates a runner with additional environment variables.
     *
     * @param directory the working directory, where the output is also saved
     */
    public StoreCommand(Distribution distribution, Path directory, Map<String, String> environment) {
        this.distribution = distribution;
        this.directory = directory;
        this.environment = Map.copyOf(environment);
    }

    /**
     * The result of a command.
     *
     * @param exitCode its exit code
     * @param output its standard output and standard error
     */
    public record Result(int exitCode, String output) {}

    /** Runs the command and waits for it to exit. */
    public Result run(String... arguments) {
        File output = newOutput();
        return awaitResult(start(output, arguments), "store " + List.of(arguments), output, LIMIT);
    }

    /** Runs a shell command line, in which {@code bin/store} stands for the command under test. */
    public Result shell(String line) {
        return shell(line, LIMIT);
    }

    /** Runs a script that may take longer than a single command. */
    public Result shell(String line, Duration limit) {
        File output = newOutput();
        String typed = line.replace("bin/store", distribution.command().toString());
        return awaitResult(spawn(output, List.of("/bin/bash", "-c", typed)), line, output, limit);
    }

    private static Result awaitResult(Process process, String what, File output, Duration limit) {
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new HarnessException(
                        what + " did not exit within " + limit + ": " + Files.readString(output.toPath()));
            }
            return new Result(process.exitValue(), Files.readString(output.toPath()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + output, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while " + what + " ran", e);
        }
    }

    /** Starts the command without waiting for it. */
    public Process start(File output, String... arguments) {
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(GNU_ENV)) {
            // If a shell started this JVM in the background, it ignores SIGINT, and its children would inherit that.
            command.addAll(List.of(GNU_ENV.toString(), "--default-signal=INT"));
        }
        command.add(distribution.command().toString());
        command.addAll(List.of(arguments));
        return spawn(output, command);
    }

    private Process spawn(File output, List<String> command) {
        Map<String, String> all = new java.util.HashMap<>(environment);
        // The default of 5 s assumes an idle machine. The result of a test must not depend on the machine's load.
        all.putIfAbsent("STORE_TIMEOUT", "30s");
        all.put("JAVA_HOME", System.getProperty("java.home"));
        return ChildProcesses.start(command, directory, output, all);
    }

    /** Returns a new file for the output of one command. */
    public File newOutput() {
        // Several instances can share the directory.
        File file;
        do {
            file = directory.resolve("run-" + ++runs + ".out").toFile();
        } while (file.exists());
        return file;
    }

    /** Finds 30 consecutive free ports, ten for each node of a three-node local cluster, and returns the first. */
    public static int freeBasePort() {
        return Ports.freeBlock(30);
    }
}
