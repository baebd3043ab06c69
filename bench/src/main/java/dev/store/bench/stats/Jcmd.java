package dev.store.bench.stats;

import dev.store.harness.Shell;
import java.nio.file.Path;

/** Runs diagnostic commands in another JVM. */
final class Jcmd {
    private Jcmd() {}

    /** Returns what the command prints. */
    static String run(long pid, String command) {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        return Shell.run(jcmd.toString(), Long.toString(pid), command);
    }
}
