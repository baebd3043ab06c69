package dev.store.bench.cluster;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the binaries of other systems on this machine. */
public final class Executables {
    private Executables() {}

    /** Returns the first executable with this name on the {@code PATH}. */
    public static Optional<Path> onPath(String name) {
        for (String directory : String.valueOf(System.getenv("PATH")).split(File.pathSeparator, -1)) {
            Path program = Path.of(directory, name);
            if (Files.isExecutable(program)) {
                return Optional.of(program);
            }
        }
        return Optional.empty();
    }
}
