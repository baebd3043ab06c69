package dev.store.cli.programs;

import dev.store.cli.process.OrphanKiller;
import dev.store.cli.process.ProcessTree;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** One run of the command of {@code store exec}, with all processes that it starts. None of them outlives this process. */
final class Child {
    private final ProcessTree tree;
    private final OrphanKiller killer;
    private final Map<String, String> environment;

    Child(ProcessBuilder builder) throws IOException {
        environment = Map.copyOf(builder.environment());
        tree = new ProcessTree(builder);
        killer = new OrphanKiller(tree);
    }

    Map<String, String> environment() {
        return environment;
    }

    Process process() {
        return tree.root();
    }

    /**
     * Sends SIGTERM to the command, which may still need its children to finish its work. They get it once the command has exited.
     * SIGKILL follows after the grace period. Returns when all processes are gone, and their ports are free.
     */
    void stop(Duration grace) {
        long deadline = System.nanoTime() + grace.toNanos();
        tree.refresh();
        process().toHandle().destroy();
        while (process().isAlive() && deadline - System.nanoTime() > 0) {
            ProcessTree.pause();
        }
        tree.terminate(Duration.ofNanos(deadline - System.nanoTime()).toMillis(), () -> false);
        while (tree.isAlive()) {
            tree.kill();
            ProcessTree.pause();
        }
        killer.close();
    }
}
