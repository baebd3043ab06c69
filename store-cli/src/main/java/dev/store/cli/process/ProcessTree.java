package dev.store.cli.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A child process together with all processes that it has started. The children of an exited process get another parent, so the tree
 * remembers the processes that it has seen. On Linux it also finds them by an environment variable that they inherit.
 */
public final class ProcessTree {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** A process that cannot be suspended could keep forking. */
    private static final int SUSPEND_ROUNDS = 5;

    private final Process root;
    private final String marker;

    /** The processes that were running before the root, and so are not part of the tree. */
    private final Set<ProcessHandle> older;

    /** Guarded by this. */
    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    /** Starts the root process. */
    public ProcessTree(ProcessBuilder builder) throws IOException {
        // The name is unique, and not the value, so that trees can be nested.
        marker = "STORE_JOB_" + UUID.randomUUID().toString().replace("-", "");
        builder.environment().put(marker, "1");
        older = ProcessHandle.allProcesses().collect(Collectors.toSet());
        root = builder.start();
        known.add(root.toHandle());
    }

    String marker() {
        return marker;
    }

    public Process root() {
        return root;
    }

    /** Looks for new processes of the tree, and forgets those that have exited. */
    public synchronized void refresh() {
        known.removeIf(process -> !isRunning(process));
        List<ProcessHandle> candidates = ProcessHandle.allProcesses()
                .filter(process -> !older.contains(process) && !known.contains(process))
                .toList();
        candidates.stream()
                .filter(process -> ProcFiles.hasVariable(process, marker))
                .forEach(known::add);
        boolean grown = true;
        while (grown) {
            grown = known.addAll(candidates.stream()
                    .filter(process -> process.parent().filter(known::contains).isPresent())
                    .toList());
        }
    }

    /** Whether the root is running, or another process that has not detached itself as a daemon. */
    public boolean isWorking() {
        return root.isAlive() || anyMatch(process -> isRunning(process) && !ProcFiles.isDetached(process));
    }

    /** Whether any process is running. */
    public boolean isAlive() {
        return anyMatch(ProcessTree::isRunning);
    }

    private synchronized boolean anyMatch(Predicate<ProcessHandle> condition) {
        if (known.stream().anyMatch(condition)) {
            return true;
        }
        // One search misses a process that is forked during it, or that is in the middle of exec.
        refresh();
        pause();
        refresh();
        return known.stream().anyMatch(condition);
    }

    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && !ProcFiles.isZombie(process);
    }

    /**
     * Sends SIGTERM to all processes, and SIGKILL to those that outlive the grace period.
     *
     * @param mustEnd whether the grace period ends now
     */
    public synchronized void terminate(long graceMillis, BooleanSupplier mustEnd) {
        Set<ProcessHandle> suspended = new LinkedHashSet<>();
        refresh();
        // A suspended process cannot fork a child that would miss the signal.
        for (int i = 0; i < SUSPEND_ROUNDS && !mustEnd.getAsBoolean() && suspended.addAll(known); i++) {
            signal("STOP", known);
            refresh();
        }
        known.forEach(ProcessHandle::destroy);
        signal("CONT", suspended);
        long start = System.nanoTime();
        while (!mustEnd.getAsBoolean()
                && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) < graceMillis
                && isAlive()) {
            pause();
        }
        kill();
    }

    /** Sends SIGKILL to all processes. */
    public synchronized void kill() {
        refresh();
        known.forEach(ProcessHandle::destroyForcibly);
    }

    /** Waits for one polling interval. No event reports the exit of a process that is not a child of this one. */
    public static void pause() {
        LockSupport.parkNanos(POLL_NANOS);
    }

    private static void signal(String name, Collection<ProcessHandle> processes) {
        if (processes.isEmpty()) {
            return;
        }
        List<String> kill = new ArrayList<>(List.of("/bin/kill", "-" + name));
        processes.forEach(process -> kill.add(Long.toString(process.pid())));
        try {
            // kill complains about processes that have already exited, which need no signal.
            new ProcessBuilder(kill)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (IOException e) {
            // Without kill(1) the processes are still terminated, except a child that is forked at this very moment.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
