package dev.store.testing;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The server's class loader and the work directory, which all embedded clusters of a JVM share.
 *
 * <p>The server's jars are resources of this library, not Maven dependencies, so an application's dependency management cannot
 * change their versions. The class loader sees only those jars and the JDK.
 */
final class ServerRuntime {
    private static final String RESOURCES = "server/";

    private static @Nullable ServerRuntime instance;

    private final WorkDirectory work;
    private final ClassLoader loader;

    private ServerRuntime() throws IOException {
        work = WorkDirectory.create(Path.of(System.getProperty("java.io.tmpdir")));
        // The nodes keep running, because the application's own shutdown hooks may still call them.
        Runtime.getRuntime().addShutdownHook(new Thread(this::deleteFiles, "store-testing-cleanup"));
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath(work.path())) {
            urls.add(entry.toUri().toURL());
        }
        loader = new URLClassLoader("store-server", urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        // The search opens every jar, and an open jar stays readable after its file has been deleted.
        var _ = loader.getResource("no-such-resource");
    }

    static synchronized ServerRuntime get() {
        if (instance == null) {
            try {
                instance = new ServerRuntime();
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot unpack the embedded Store into " + System.getProperty("java.io.tmpdir") + ": " + e
                                + "; set java.io.tmpdir to a writable directory with 200 MB of free space",
                        e);
            }
        }
        return instance;
    }

    ClassLoader loader() {
        return loader;
    }

    /** Creates an empty directory for the data of one cluster. */
    Path newDirectory() {
        try {
            return Files.createTempDirectory(work.path(), "cluster-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a data directory in " + work.path(), e);
        }
    }

    private static List<Path> classPath(Path directory) throws IOException {
        // Exists only in the build directory of this module, which is used before the jars have been packaged.
        try (InputStream built = ServerRuntime.class.getResourceAsStream(RESOURCES + "build-classpath.txt")) {
            if (built != null) {
                return Pattern.compile(Pattern.quote(File.pathSeparator))
                        .splitAsStream(text(built))
                        .map(Path::of)
                        .toList();
            }
        }
        List<Path> jars = new ArrayList<>();
        try (InputStream index = open("jars.txt")) {
            for (String name : text(index).lines().toList()) {
                Path jar = directory.resolve(name);
                try (InputStream content = open("lib/" + name)) {
                    Files.copy(content, jar);
                }
                jars.add(jar);
            }
        }
        return Collections.unmodifiableList(jars);
    }

    private static InputStream open(String name) {
        InputStream resource = ServerRuntime.class.getResourceAsStream(RESOURCES + name);
        if (resource == null) {
            throw new IllegalStateException("store-testing is incomplete: the resource " + RESOURCES + name
                    + " is missing; use the jar that Maven builds, without repackaging it");
        }
        return resource;
    }

    private static String text(InputStream resource) throws IOException {
        return new String(resource.readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    private void deleteFiles() {
        try {
            work.close();
        } catch (IOException e) {
            System.err.println("store-testing: cannot delete " + work.path() + ": " + e);
        }
    }
}
