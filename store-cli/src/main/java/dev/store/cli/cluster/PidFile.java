package dev.store.cli.cluster;

import dev.store.api.files.AtomicFiles;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Maintains a node's PID file and finds the node's process from it.
 *
 * <p>After a crash or reboot, the pid may belong to an unrelated process. The file therefore also records the process's
 * start time, and the process's command line must still contain the node's settings file. Only a process that passes
 * both checks is ever signalled.
 */
final class PidFile {
    /** The kernel's process start time and the wall clock may be read at slightly different moments. */
    private static final Duration START_TOLERANCE = Duration.ofSeconds(2);

    /** Twice Linux's limit for one argument, such as the class path. */
    private static final int MAX_COMMAND_LINE_BYTES = 256 * 1024;

    private PidFile() {}

    /** Returns the node's process, or empty if it is not running. */
    static Optional<ProcessHandle> find(LocalNode node) {
        List<String> lines;
        try {
            lines = Files.readAllLines(node.pidFile());
        } catch (AccessDeniedException e) {
            // Another user started this node, and it may well be running.
            throw ClusterDirectory.unusable(node.directory(), e);
        } catch (IOException e) {
            return Optional.empty();
        }
        if (lines.size() < 2) {
            return Optional.empty();
        }
        try {
            long pid = Long.parseLong(lines.get(0));
            String start = lines.get(1);
            String ticks = lines.size() > 2 ? lines.get(2) : "";
            return ProcessHandle.of(pid)
                    .filter(PidFile::alive)
                    .filter(process -> ticks.isEmpty()
                            ? startedAt(process, Instant.parse(start))
                            : ticks.equals(ProcessStart.of(pid)))
                    .filter(process -> mayBelongTo(commandLine(process), node));
        } catch (RuntimeException e) {
            // A truncated file identifies no process.
            return Optional.empty();
        }
    }

    /** Writes the node's PID file. */
    static void write(LocalNode node, ProcessHandle process) throws IOException {
        Instant start = process.info().startInstant().orElseGet(Instant::now);
        String text = process.pid() + "\n" + start + "\n" + ProcessStart.of(process.pid()) + "\n";
        AtomicFiles.replace(node.pidFile(), text.getBytes(StandardCharsets.UTF_8));
    }

    static void delete(LocalNode node) throws IOException {
        Files.deleteIfExists(node.pidFile());
    }

    /** Compares wall-clock start times. This is the fallback if the file has no start ticks. */
    private static boolean startedAt(ProcessHandle process, Instant start) {
        return process.info()
                .startInstant()
                .map(other -> Duration.between(start, other).abs().compareTo(START_TOLERANCE) <= 0)
                .orElse(false);
    }

    /**
     * Returns whether a process with this command line may be the node. The command line is empty during execve, which
     * the launcher uses, and that can take a while on a busy machine. Kernel threads always have an empty command line,
     * but fail the start time check. The whole path must match, because the path of a copied cluster may be a suffix of
     * the original's path.
     */
    static boolean mayBelongTo(String commandLine, LocalNode node) {
        return commandLine.isEmpty() || (" " + commandLine + " ").contains(" " + node.config() + " ");
    }

    /** Returns whether the process is running. A zombie, which its parent has not yet reaped, counts as dead. */
    private static boolean alive(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            return !stat.substring(stat.lastIndexOf(')') + 1).startsWith(" Z");
        } catch (IOException e) {
            return process.isAlive();
        }
    }

    /**
     * Reads the command line with a single system call. An execve between two reads would yield a fragment, which does
     * not identify the node. ProcessHandle is only the fallback, because it truncates long command lines.
     */
    private static String commandLine(ProcessHandle process) {
        try (InputStream in = new FileInputStream("/proc/" + process.pid() + "/cmdline")) {
            byte[] line = new byte[MAX_COMMAND_LINE_BYTES];
            return new String(line, 0, Math.max(0, in.read(line)), StandardCharsets.UTF_8).replace('\0', ' ');
        } catch (IOException e) {
            return process.info().commandLine().orElse("");
        }
    }
}
