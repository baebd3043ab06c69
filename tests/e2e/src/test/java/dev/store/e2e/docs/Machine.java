package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.ChildProcesses;
import dev.store.harness.HarnessException;
import dev.store.harness.StoreCommand.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory that stands in for one machine of the installation guide. It has its own home directory and its own /opt, /etc,
 * /var and /usr/local, and a shell session that keeps its variables, directory and umask from one command to the next.
 */
final class Machine implements AutoCloseable {
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
    private static final String NOBODY = "65534";
    private static final String SAVE_SESSION = "{ export -p; umask -p; printf 'cd %q\\n' \"$PWD\"; } > ~/.session";

    private final Path root;
    private final boolean dropsRoot;
    private final List<Job> jobs = new ArrayList<>();

    /** A running process and the file with its output. */
    record Job(Process process, Path log) {
        String output() {
            try {
                return Files.readString(log);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Result finish() throws InterruptedException {
            boolean ended = process.waitFor(3 * Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(ended).as("the command exited; its output: %s", output()).isTrue();
            return new Result(process.exitValue(), output());
        }

        /** Waits until the process has printed a text, and fails at once if it exits without that. */
        void awaitOutput(String text) {
            try {
                Await.until(Await.TIMEOUT, text, () -> !process.isAlive() || output().contains(text));
            } catch (HarnessException e) {
                throw new AssertionError(e.getMessage() + "; the process printed:\n" + output(), e);
            }
            assertThat(output()).contains(text);
        }
    }

    private Machine(Path root, boolean dropsRoot) throws IOException {
        this.root = root;
        this.dropsRoot = dropsRoot;
        for (String directory : List.of("home", "opt", "etc/systemd/system", "usr/local/bin", "var")) {
            Files.createDirectories(root.resolve(directory));
        }
        Files.writeString(home().resolve(".session"), "");
    }

    /** A machine whose commands run as the user of the test. */
    static Machine ofCurrentUser(Path root) throws IOException {
        return new Machine(root, false);
    }

    /** A machine whose commands never run as root. If the test does, they run as nobody; see {@link #handOver}. */
    static Machine ofOrdinaryUser(Path root) throws IOException {
        return new Machine(root, IS_ROOT);
    }

    /** Gives a directory that the test has prepared to the ordinary user. */
    static void handOver(Path directory) throws IOException, InterruptedException {
        if (IS_ROOT) {
            Process chown = new ProcessBuilder("chown", "-R", NOBODY + ":" + NOBODY, directory.toString()).start();
            assertThat(chown.waitFor()).as("exit code of chown").isZero();
        }
    }

    Path home() {
        return root.resolve("home");
    }

    /** Where a system path, such as /etc/store, is on this machine. */
    Path path(String absolute) {
        return Path.of(localize(absolute));
    }

    /** Moves the system paths in a text into this machine. Paths that are there already stay as they are. */
    String localize(String text) {
        String systemPath = "(?<![\\w./-])(?!" + Pattern.quote(root.toString()) + ")(?=/(opt|etc|var|usr/local)\\b)";
        return text.replaceAll(systemPath, Matcher.quoteReplacement(root.toString()));
    }

    /** Runs commands in the shell session, up to the first one that fails. */
    Result attempt(String script) throws IOException, InterruptedException {
        return start("set -a\n" + script + "\n" + SAVE_SESSION, Map.of()).finish();
    }

    /** Runs commands that must all succeed, and returns their output. */
    String run(String script) throws IOException, InterruptedException {
        Result result = attempt(script);
        assertThat(result.exitCode())
                .as("exit code on %s of:%n%s%nwhich printed:%n%s", root.getFileName(), script, result.output())
                .isZero();
        return result.output();
    }

    /** Starts commands in a copy of the shell session. */
    Job start(String script, Map<String, String> variables) throws IOException {
        List<String> command = new ArrayList<>();
        if (dropsRoot) {
            // Changing the user clears the parent-death signal that ChildProcesses has set.
            command.addAll(
                    List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups", "--pdeathsig=KILL"));
        }
        command.addAll(List.of("bash", "-euo", "pipefail", "-c", "source ~/.session\n" + script));
        Map<String, String> environment = new HashMap<>(Map.of(
                "HOME", home().toString(),
                "XDG_CONFIG_HOME", home().resolve(".config").toString(),
                "XDG_CACHE_HOME", home().resolve(".cache").toString(),
                "STORE_LOCAL_DIR", home().resolve("cluster").toString(),
                "JAVA_HOME", System.getProperty("java.home"),
                "STORE_TIMEOUT", "60s"));
        environment.putAll(variables);
        Path log = Files.createTempFile(root, "output-", ".log");
        Job job = new Job(ChildProcesses.start(command, home(), log.toFile(), environment), log);
        jobs.add(job);
        return job;
    }

    /** Kills what is still running. */
    @Override
    public void close() {
        for (Job job : jobs) {
            job.process().descendants().forEach(ProcessHandle::destroyForcibly);
            job.process().destroyForcibly().onExit().join();
        }
    }
}
