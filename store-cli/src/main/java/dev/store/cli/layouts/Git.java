package dev.store.cli.layouts;

import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs git in a directory of a repository. A failure is an error, because it must not pass for "nothing is ignored". */
final class Git {
    private static final long TIMEOUT_SECONDS = 60;

    private Git() {}

    /** Returns the items of an output that is separated by NUL. */
    static List<String> list(Path directory, String... arguments) {
        return items(run(directory, 0, Redirect.PIPE, List.of(arguments)));
    }

    static List<String> items(String output) {
        return Stream.of(output.split("\0")).filter(item -> !item.isEmpty()).toList();
    }

    /** Runs a query that exits with 1 if it finds nothing, and then returns the empty string. */
    static String find(Path directory, String... arguments) {
        return run(directory, 1, Redirect.PIPE, List.of(arguments)).strip();
    }

    /** Runs git without the settings and the ignore list of the user and the machine, so that only the source decides. */
    static String runIsolated(Path directory, int highestCode, Redirect input, List<String> arguments) {
        // Git reads the default ignore list even without settings, and before 2.32 it does not know GIT_CONFIG_GLOBAL.
        List<String> all = new ArrayList<>(List.of("-c", "core.excludesFile=/dev/null", "-c", "core.ignoreCase=false"));
        all.addAll(arguments);
        return run(directory, highestCode, input, all, environment -> {
            environment.keySet().removeIf(name -> name.startsWith("GIT_"));
            environment.putAll(Map.of("GIT_CONFIG_GLOBAL", "/dev/null", "GIT_CONFIG_NOSYSTEM", "1"));
        });
    }

    private static String run(Path directory, int highestCode, Redirect input, List<String> arguments) {
        return run(directory, highestCode, input, arguments, environment -> {
            // In a git hook these name the hook's repository, which need not be that of the directory.
            environment.keySet().removeAll(Set.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"));
            environment.put("GIT_DISCOVERY_ACROSS_FILESYSTEM", "1");
        });
    }

    private static String run(
            Path directory,
            int highestCode,
            Redirect input,
            List<String> arguments,
            Consumer<Map<String, String>> environment) {
        List<String> command = new ArrayList<>(List.of("git", "--no-optional-locks", "-c", "core.fsmonitor=false"));
        command.addAll(arguments);
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectInput(input);
        environment.accept(builder.environment());
        try {
            Process process = builder.start();
            try {
                FutureTask<String> errors = collect(process.getErrorStream());
                String output = collect(process.getInputStream()).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                String error = errors.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                // Git only warns if it cannot read the patterns.
                if (process.waitFor() > highestCode || error.contains(".gitignore") || error.contains("info/exclude")) {
                    throw failure(directory, error.lines().findFirst().orElse("exit code " + process.exitValue()));
                }
                return output;
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException | ExecutionException e) {
            throw failure(directory, String.valueOf(e.getMessage()));
        } catch (TimeoutException e) {
            throw failure(directory, "no response within " + TIMEOUT_SECONDS + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(directory, "interrupted");
        }
    }

    private static FutureTask<String> collect(InputStream stream) {
        FutureTask<String> text = new FutureTask<>(() -> new String(stream.readAllBytes(), StandardCharsets.UTF_8));
        Thread reader = new Thread(text, "store-git-output");
        reader.setDaemon(true);
        reader.start();
        return text;
    }

    private static LocalFailure failure(Path directory, String reason) {
        return new LocalFailure(
                "LOCAL_FAILURE",
                ("git cannot tell which files it ignores in " + directory + ": " + reason).replaceAll("\\p{Cc}", "?"),
                "Nothing was changed. A source with a repository or a .gitignore needs git. Install it, or make a copy"
                        + " with only the files to publish, and without .git and .gitignore. If another user"
                        + " owns the checkout, run `git config --global --add safe.directory PATH`.",
                ExitCode.FAILED);
    }
}
