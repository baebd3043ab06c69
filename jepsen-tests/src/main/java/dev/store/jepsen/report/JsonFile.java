package dev.store.jepsen.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;

/**
 * Reads and writes records as JSON files. Writes are atomic, so killing the test harness never leaves a partial file.
 */
public final class JsonFile {
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().setPrettyPrinting().create();

    private JsonFile() {}

    /** Writes a record, and creates its directory if necessary. */
    public static void write(Path file, Object value) {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.writeString(part, GSON.toJson(value) + "\n");
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    /** Reads a record. Throws IllegalArgumentException if the file contains something else. */
    public static <T> T read(Path file, Class<T> type) {
        String text;
        try {
            text = Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
        try {
            return Objects.requireNonNull(GSON.fromJson(text, type), "the file is empty");
        } catch (RuntimeException e) {
            // This includes exceptions from the record's constructor, which Gson wraps.
            throw new IllegalArgumentException(
                    file + ": " + e.getMessage() + " (expected: a " + type.getSimpleName()
                            + " in this version's format)",
                    e);
        }
    }
}
