package dev.store.cli.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;

/**
 * Kills a process tree if this process dies without cleaning up, as after SIGKILL. A shell waits on a pipe that the kernel then
 * closes. It finds the tree by its environment variable, so it works only on Linux, and never mistakes a reused process id.
 */
public final class OrphanKiller implements AutoCloseable {

    /** Ctrl-C reaches this shell too. The search is repeated, because a process may fork during it. */
    private static final String SCRIPT = """
            trap '' INT TERM HUP QUIT
            read -r line
            for round in 1 2 3; do
              for file in $(grep -ls "$1=" /proc/[0-9]*/environ); do
                file=${file#/proc/}
                kill -KILL "${file%/environ}"
              done
            done
            """;

    private final Process shell;

    /** Guards a tree until it is closed. If that is impossible, it kills the tree. */
    public OrphanKiller(ProcessTree tree) throws IOException {
        try {
            shell = new ProcessBuilder("/bin/sh", "-c", SCRIPT, "store-orphan-killer", tree.marker())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            tree.kill();
            throw e;
        }
    }

    @Override
    public void close() {
        // Process.destroyForcibly would also close the pipe.
        shell.toHandle().destroyForcibly();
    }
}
