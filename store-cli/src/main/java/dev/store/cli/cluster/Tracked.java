package dev.store.cli.cluster;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Finds the process of a node again.
 *
 * <p>A pid alone may by now belong to a stranger, after a crash or a restart of the machine. So the file also keeps
 * when the process started, and its command line must still name the node's configuration. Only a process that passes
 * both is ever signalled.
 */
final class Tracked {
    /** The kernel's clock of process starts and the wall clock may be read a little apart. */
    private static final Duration START_TOLERANCE = Duration.ofSeconds(2);

    private Tracked() {}

    /** The running process of a node; empty if it does not run. */
    static Optional<ProcessHandle> find(LocalNode node) {
        List<String> lines;
        try {
            lines = Files.readAllLines(node.pidFile());
        } catch (AccessDeniedException e) {
            // Another user started this node, and it may well be running.
            throw Folder.unusable(node.folder(), e);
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
                    .filter(Tracked::alive)
                    .filter(process -> ticks.isEmpty()
                            ? startedAt(process, Instant.parse(start))
                            : ticks.equals(ProcessStart.of(pid)))
                    .filter(process -> mayName(commandLine(process), node));
        } catch (RuntimeException e) {
            // A file that was cut off says nothing.
            return Optional.empty();
        }
    }

    /** Remembers the process of a node. */
    static void remember(LocalNode node, ProcessHandle process) throws IOException {
        Instant start = process.info().startInstant().orElseGet(Instant::now);
        Path temporary = node.folder().resolve("pid.new");
        Files.writeString(temporary, process.pid() + "\n" + start + "\n" + ProcessStart.of(process.pid()) + "\n");
        Files.move(temporary, node.pidFile(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    static void forget(LocalNode node) throws IOException {
        Files.deleteIfExists(node.pidFile());
    }

    /** By the clock, for files and systems that do not tell better. */
    private static boolean startedAt(ProcessHandle process, Instant start) {
        return process.info()
                .startInstant()
                .map(other -> Duration.between(start, other).abs().compareTo(START_TOLERANCE) <= 0)
                .orElse(false);
    }

    /**
     * Whether a process with this command line may be the node. It is empty while a process turns into another program
     * (execve), as a launcher does, for as long as a busy machine takes to load that program; the kernel's own processes,
     * whose command line is always empty, did not start when the node did. The whole path must match: that of a copy may
     * be the end of that of its original.
     */
    static boolean mayName(String commandLine, LocalNode node) {
        return commandLine.isEmpty() || (" " + commandLine + " ").contains(" " + node.config() + " ");
    }

    /** A process that has ended but was not yet asked for by its parent is dead all the same. */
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

    private static String commandLine(ProcessHandle process) {
        try {
            // ProcessHandle cuts long command lines off.
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"))
                    .replace('\0', ' ');
        } catch (IOException e) {
            return process.info().commandLine().orElse("");
        }
    }
}
