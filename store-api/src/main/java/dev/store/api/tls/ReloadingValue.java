package dev.store.api.tls;

import dev.store.api.files.InputFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A value that is loaded from files, and reloaded when one of them changes. While the files are unreadable or
 * inconsistent, as during a rotation, the last valid value is used. Thread-safe.
 *
 * @param <T> the type of the value
 */
final class ReloadingValue<T> implements Supplier<T> {
    private final List<Path> files;
    private final Supplier<T> reader;

    /** A pipe can be read only once. */
    private final boolean readOnce;

    private List<Object> stamps;
    private T value;

    /** Loads the value, and propagates the reader's exceptions. */
    ReloadingValue(List<Path> files, Supplier<T> reader) {
        this.files = files;
        this.reader = reader;
        boolean anyPipe = false;
        for (Path file : files) {
            anyPipe |= InputFiles.isPipe(file);
        }
        this.readOnce = anyPipe;
        this.stamps = stamps();
        this.value = reader.get();
    }

    @Override
    public synchronized T get() {
        List<Object> present = stamps();
        if (!readOnce && !present.equals(stamps)) {
            try {
                value = reader.get();
                stamps = present;
            } catch (IllegalArgumentException e) {
                // Try again on the next call.
                return value;
            }
        }
        return value;
    }

    private List<Object> stamps() {
        List<Object> stamps = new ArrayList<>(files.size());
        for (Path file : files) {
            try {
                // Kubernetes swaps a symbolic link, which changes the file's key.
                BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
                stamps.add(List.of(found.lastModifiedTime(), found.size(), String.valueOf(found.fileKey())));
            } catch (IOException e) {
                stamps.add(e.getClass());
            }
        }
        return stamps;
    }
}
