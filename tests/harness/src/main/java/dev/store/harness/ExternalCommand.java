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
import java.util.stream.Stream;

/** Runs an external program, such as an etcd client. Closing it kills the processes that are still running. */
public final class ExternalCommand implements AutoCloseable {
    private static final Duration LIMIT = Await.TIMEOUT;

    private final List<String> program;
    private final Path directory;
    private final Map<String, String> environment;
    private final List<Process> started = new ArrayList<>();

    /**
     * Creates a runner.
     *
     * @param directory the working directory, which also holds the output
     */
    public ExternalCommand(List<String> program, Path directory, Map<String, String> environment) {
        this.program = List.copyOf(program);
        this.directory = directory;
        this.environment = Map.copyOf(environment);
    }

    /** Returns all executables with this name on the PATH. */
    public static Stream<Path> find(String name) {
        return Stream.of(String.valueOf(System.getenv("PATH")).split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable);
    }

    /**
     * The result of a completed run.
     *
     * @param output the standard output and standard error
     */
    public record Result(int exitCode, String output) {}

    /** A process that runs in the background. */
    public record Running(Process process, Path output) {
        public String printed() {
            try {
                return Files.readString(output);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + output, e);
            }
        }

        /** Waits until the process has printed this text. */
        public void awaitPrinted(String text) {
            Await.until(LIMIT, "\"" + text + "\" in " + output, () -> printed().contains(text));
        }

        /** Sends SIGINT, as Ctrl-C does. */
        public void interrupt() {
            ChildProcesses.signal(process.pid(), "INT");
        }

        public Result end() {
            try {
                if (!process.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                    process.destroyForcibly();
                    throw new HarnessException("the command did not exit within " + LIMIT + ": " + printed());
                }
                return new Result(process.exitValue(), printed());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new HarnessException("interrupted while a command ran", e);
            }
        }
    }

    /** Runs the program and waits for it to exit. */
    public Result run(String... arguments) {
        return start(arguments).end();
    }

    /** Runs the program with this text on its standard input, and waits for it to exit. */
    public Result runWith(String input, String... arguments) {
        Path file = newFile("input-");
        try {
            Files.writeString(file, input);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        List<String> command = new ArrayList<>(List.of("sh", "-c", "file=$1; shift; exec \"$@\" < \"$file\"", "sh"));
        command.add(file.toString());
        command.addAll(program);
        command.addAll(List.of(arguments));
        return start(command).end();
    }

    /** Starts the program in the background. */
    public Running start(String... arguments) {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(arguments));
        return start(command);
    }

    /** Creates a file with a unique name, because several commands may share the directory. */
    private Path newFile(String prefix) {
        try {
            return Files.createTempFile(directory, prefix, ".txt");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + directory, e);
        }
    }

    private Running start(List<String> command) {
        Path output = newFile("output-");
        Process process = ChildProcesses.start(command, directory, output.toFile(), environment);
        started.add(process);
        return new Running(process, output);
    }

    @Override
    public void close() {
        started.forEach(Process::destroyForcibly);
    }
}
