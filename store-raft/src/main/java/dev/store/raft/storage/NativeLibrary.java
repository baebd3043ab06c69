package dev.store.raft.storage;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.CRC32;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extracts and loads RocksDB's native library. By default, RocksDB extracts its 17 MB at each start under a new name,
 * and a killed process leaves that file behind. In a dedicated directory the library has a fixed name, and the next
 * start reuses it.
 */
public final class NativeLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);

    /** RocksDB's own environment variable for that directory. If it is set, it takes precedence. */
    private static final String VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    private static final int READ_BYTES = 1 << 20;

    private static boolean loaded;

    private NativeLibrary() {}

    /** Like {@link #load}, but further nodes in the same JVM need not unpack the library. */
    public static synchronized void loadOnce(Path directory) {
        if (!loaded) {
            load(directory);
            loaded = true;
        }
    }

    /**
     * Loads the library from a directory, which is created if it is missing. Only the first call in a process has an
     * effect. If the library cannot be loaded from there (the directory may be mounted {@code noexec}), the temporary
     * directory is used instead.
     */
    public static void load(Path directory) {
        if (System.getenv(VARIABLE) == null) {
            try {
                unpack(directory);
                RocksDB.loadLibrary(List.of(directory.toAbsolutePath().toString()));
            } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
                LOG.warn(
                        "cannot load the native library from its directory, using the temporary"
                                + " directory: folder={} reason=\"{}\"",
                        directory,
                        e.toString());
            }
        }
        // This does nothing if the library is loaded, and otherwise uses RocksDB's default extraction.
        RocksDB.loadLibrary();
    }

    /** Ensures that the directory has this build's library, and returns its path. */
    static Path unpack(Path directory) throws IOException {
        String name = Environment.getJniLibraryFileName("rocksdb");
        URL packed = RocksDB.class.getResource("/" + name);
        if (packed == null || !(packed.openConnection() instanceof JarURLConnection connection)) {
            throw new IOException(name + " is not in a jar (expected: in RocksDB's jar)");
        }
        connection.setUseCaches(false);
        // In a directory, RocksDB expects a different file name than the one in the jar.
        Path file = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
        try (JarFile jar = connection.getJarFile()) {
            JarEntry entry = connection.getJarEntry();
            if (!holds(file, entry)) {
                empty(Files.createDirectories(directory));
                Path part = directory.resolve("part");
                try (InputStream library = jar.getInputStream(entry)) {
                    Files.copy(library, part);
                }
                Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        return file;
    }

    /** Deletes partial files, and libraries of other builds, which may have other names. */
    private static void empty(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    /** Verifies an existing file, which may be from another build or truncated by a power loss. */
    private static boolean holds(Path file, JarEntry entry) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) != entry.getSize()) {
            return false;
        }
        CRC32 sum = new CRC32();
        byte[] part = new byte[READ_BYTES];
        try (InputStream library = Files.newInputStream(file)) {
            for (int read = library.read(part); read >= 0; read = library.read(part)) {
                sum.update(part, 0, read);
            }
        }
        return sum.getValue() == entry.getCrc();
    }
}
