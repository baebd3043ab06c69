package dev.store.api.tls;

import dev.store.api.Internal;
import dev.store.api.files.InputFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A value that is built from files, and built again when they change. While the files are unreadable or inconsistent, as during a
 * rotation, the last valid value stays. Thread-safe.
 *
 * @param <F> the state of the files, which is compared with {@code equals}
 * @param <T> the value
 */
@Internal
public final class Reloader<F, T> {
    private final Supplier<F> files;
    private final Function<F, T> parser;

    private F loaded;
    private volatile T value;

    /** Loads the value, and propagates the exceptions of both functions. */
    public Reloader(Supplier<F> files, Function<F, T> parser) {
        this.files = files;
        this.parser = parser;
        this.loaded = files.get();
        this.value = parser.apply(loaded);
    }

    /** Returns a supplier that reloads whenever it is called and a file's size, time or identity has changed. */
    static <T> Supplier<T> onUse(List<Path> files, Supplier<T> reader) {
        // A pipe can be read only once.
        boolean once = false;
        for (Path file : files) {
            once |= InputFiles.isPipe(file);
        }
        Reloader<List<Object>, T> reloader = new Reloader<>(once ? List::of : () -> stamps(files), _ -> reader.get());
        return () -> {
            try {
                reloader.reload();
            } catch (IllegalArgumentException _) { // The next call tries again.
            }
            return reloader.value();
        };
    }

    public T value() {
        return value;
    }

    /** Returns whether the value was replaced. An exception leaves the old one, and the next call tries again. */
    public synchronized boolean reload() {
        F now = files.get();
        if (now.equals(loaded)) {
            return false;
        }
        value = parser.apply(now);
        loaded = now;
        return true;
    }

    private static List<Object> stamps(List<Path> files) {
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
