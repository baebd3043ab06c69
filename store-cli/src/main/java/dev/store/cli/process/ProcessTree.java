package dev.store.cli.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Terminates a child process together with all its descendants. */
public final class ProcessTree {
    private ProcessTree() {}

    /** Sends SIGTERM to the process and its descendants, and SIGKILL to those that outlive the grace period. */
    public static void terminate(Process process, long graceMillis) {
        Set<ProcessHandle> all = suspendAll(process.toHandle());
        all.forEach(ProcessHandle::destroy);
        signal("CONT", all);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(graceMillis);
        for (ProcessHandle each : all) {
            try {
                each.onExit().get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
                each.destroyForcibly();
            }
        }
    }

    /**
     * Suspends the process and its descendants with SIGSTOP and returns them, so that none can fork unnoticed. The
     * children of an exited process are reparented, and would keep running without the lock.
     */
    private static Set<ProcessHandle> suspendAll(ProcessHandle root) {
        Set<ProcessHandle> known = new LinkedHashSet<>();
        List<ProcessHandle> found = List.of(root);
        while (known.addAll(found)) {
            signal("STOP", known);
            found = root.descendants().toList();
        }
        return known;
    }

    private static void signal(String name, Collection<ProcessHandle> processes) {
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
