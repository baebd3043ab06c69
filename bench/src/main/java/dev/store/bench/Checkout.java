package dev.store.bench;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates the checkout whose built server is measured. */
public final class Checkout {
    private static final String SERVER = "store-dist/target/store/lib/server";

    private Checkout() {}

    /** Returns the absolute path of a checkout that has a built server. */
    static Path requireBuilt(Path checkout) {
        if (!Files.isDirectory(checkout.resolve(SERVER))) {
            throw new IllegalArgumentException(
                    "no " + SERVER + " in " + checkout + " (expected: a built checkout; run mvn package there)");
        }
        return checkout.toAbsolutePath();
    }

    /**
     * Returns the closest directory with a built server, searching upwards from the property {@code store.home} or the
     * working directory.
     */
    public static Path find() {
        Path start = Path.of(System.getProperty("store.home", "")).toAbsolutePath();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.isDirectory(directory.resolve(SERVER))) {
                return directory;
            }
        }
        throw new IllegalArgumentException(
                "no " + SERVER + " above " + start + " (expected: a built server; run mvn package first)");
    }
}
