package dev.store.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Runs short system commands to completion. */
public final class Shell {
    private static final long LIMIT_SECONDS = 120;
    private static final List<String> DIRECTORIES = List.of("/usr/sbin", "/usr/bin", "/sbin", "/bin");

    private Shell() {}

    /** Runs a command and returns its output. Throws {@link HarnessException} if it fails. */
    public static String run(String... command) {
        return run(Arrays.asList(command));
    }

    /** Runs a command and returns its output. Throws {@link HarnessException} if it fails. */
    public static String run(List<String> command) {
        return run(command, LIMIT_SECONDS);
    }

    static String run(List<String> command, long limitSeconds) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            // Reading in this thread would wait for a hung command without a timeout.
            FutureTask<byte[]> bytes = new FutureTask<>(process.getInputStream()::readAllBytes);
            Thread reader = new Thread(bytes, "shell-output");
            reader.setDaemon(true);
            reader.start();
            if (!process.waitFor(limitSeconds, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new HarnessException(String.join(" ", command) + " did not exit within " + limitSeconds + " s");
            }
            String output = new String(bytes.get(limitSeconds, TimeUnit.SECONDS), StandardCharsets.UTF_8);
            if (process.exitValue() != 0) {
                throw new HarnessException(
                        String.join(" ", command) + " exited with code " + process.exitValue() + ": " + output.strip());
            }
            return output;
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw new HarnessException("cannot run " + String.join(" ", command), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while " + String.join(" ", command) + " ran", e);
        }
    }

    /** Runs a command and returns whether it exited with code 0. */
    public static boolean succeeds(String... command) {
        try {
            String _ = run(command);
            return true;
        } catch (HarnessException e) {
            return false;
        }
    }

    /** Whether a command is installed in one of the system directories. */
    public static boolean has(String name) {
        return DIRECTORIES.stream().anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
    }

    /** Whether this process runs as root. */
    public static boolean isRoot() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.anyMatch(line -> line.matches("Uid:\\s+\\d+\\s+0\\s.*"));
        } catch (IOException e) {
            return false;
        }
    }
}
