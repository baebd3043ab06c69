package dev.store.server.testing;

import dev.store.api.files.MasterKeyFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that shares one {@link TestCluster} among the tests of a class. Register it in a static field.
 *
 * <p>A test may stop or add nodes and move the leadership; the next test then gets a new cluster. The cluster does not outlive
 * its class, because three idle nodes use as much CPU in 15 seconds as it takes to start them.
 */
public final class SharedCluster implements BeforeEachCallback, AfterAllCallback, AutoCloseable {
    private final int size;
    private final boolean namespacePerTest;
    private @Nullable Running running;
    private String namespace = "default";
    private int tests;
    private boolean masterKey;

    private record Running(TestCluster cluster, Path directory) {}

    private SharedCluster(int size, boolean namespacePerTest) {
        this.size = size;
        this.namespacePerTest = namespacePerTest;
    }

    /** A cluster whose tests all use the default namespace, so each test needs its own names. */
    public static SharedCluster of(int size) {
        return new SharedCluster(size, false);
    }

    /** A cluster that gives each test an empty {@link #namespace}. Requests on the nodes' channels use it by default. */
    public static SharedCluster withNamespacePerTest(int size) {
        return new SharedCluster(size, true);
    }

    /** Lets the cluster store secrets. Call it before the first use. */
    public synchronized SharedCluster withMasterKey() {
        masterKey = true;
        return this;
    }

    private Map<String, String> settings(Path directory) throws IOException {
        if (!masterKey) {
            return Map.of();
        }
        Path key = directory.resolve("master.key");
        var _ = MasterKeyFile.add(key);
        return Map.of("secrets.key-file", key.toString());
    }

    /** Returns the cluster, and starts it on first use. */
    public synchronized TestCluster get() {
        if (running == null) {
            try {
                Path directory = Files.createTempDirectory("store-cluster");
                running = new Running(TestCluster.start(directory, size, settings(directory)), directory);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return running.cluster();
    }

    /** The namespace of the running test. */
    public String namespace() {
        return namespace;
    }

    @Override
    public synchronized void beforeEach(ExtensionContext context) {
        if (running != null && running.cluster().wasDisrupted()) {
            close();
        }
        TestCluster cluster = get();
        if (namespacePerTest) {
            namespace = "test-" + ++tests;
            cluster.useNamespace(namespace);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        close();
    }

    @Override
    public synchronized void close() {
        Running stopping = running;
        running = null;
        if (stopping == null) {
            return;
        }
        stopping.cluster().close();
        try (Stream<Path> files = Files.walk(stopping.directory())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
