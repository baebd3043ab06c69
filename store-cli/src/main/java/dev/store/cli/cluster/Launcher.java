package dev.store.cli.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Determines how the user invokes this program, so that suggested commands can be copied as printed. */
final class Launcher {
    private static final String NAME = "store";

    private Launcher() {}

    /** Returns {@code store} if it is on the PATH, and otherwise the launcher's path from the working directory. */
    static String invocation(Map<String, String> environment, Path here) {
        String launcher = environment.getOrDefault("STORE_LAUNCHER", "");
        if (launcher.isBlank()) {
            return NAME;
        }
        Path file = Path.of(launcher);
        for (String directory : environment.getOrDefault("PATH", "").split(":", -1)) {
            if (!directory.isBlank() && same(Path.of(directory, NAME), file)) {
                return NAME;
            }
        }
        return file.startsWith(here) ? here.relativize(file).toString() : launcher;
    }

    private static boolean same(Path found, Path launcher) {
        try {
            return Files.exists(found) && Files.isSameFile(found, launcher);
        } catch (IOException e) {
            return false;
        }
    }
}
