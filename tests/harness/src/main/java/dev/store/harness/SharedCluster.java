package dev.store.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that provides a running three-node cluster. Tests share it, because a start takes seconds. After
 * each test, all nodes are restarted if necessary and their state hashes must be equal. After a failure, the logs are
 * saved and the next test gets a new cluster.
 */
public final class SharedCluster implements BeforeEachCallback, AfterEachCallback, ParameterResolver {
    /** Settings with such a short log that a follower needs a snapshot after a brief outage. */
    public static final Map<String, String> SMALL_LOG = Map.of(
            "snapshot.log-bytes", "1MiB",
            "snapshot.interval", "0s",
            "snapshot.keep-log-entries", "0",
            "history.keep-time", "0s");

    private static final Duration REST = Await.TIMEOUT;

    private static @Nullable Cluster cluster;
    private static Consumer<Path> evidence = directory -> {};

    /** Sets an action that saves more evidence beside the logs if the current test fails. */
    public static void onFailure(Consumer<Path> saveTo) {
        evidence = saveTo;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (cluster == null) {
            cluster = Cluster.start(3, SMALL_LOG);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Cluster used = cluster;
        if (used == null) {
            return;
        }
        if (context.getExecutionException().isPresent()) {
            giveUp(context, used);
            return;
        }
        try {
            for (Node node : used.nodes()) {
                if (node.isPaused()) {
                    node.resume();
                }
                if (!node.isRunning()) {
                    node.start();
                }
            }
            used.awaitReady(REST);
            MemberHashes.requireEqual(used, REST);
        } catch (RuntimeException e) {
            giveUp(context, used);
            throw e;
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Cluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (cluster == null) {
            throw new IllegalStateException("no cluster");
        }
        return cluster;
    }

    /** Returns the directory for the logs and histories of a failed test. */
    static Path failures(ExtensionContext context) {
        return Path.of(
                "target",
                "failures",
                context.getRequiredTestClass().getSimpleName() + "."
                        + context.getRequiredTestMethod().getName());
    }

    private static void giveUp(ExtensionContext context, Cluster used) {
        Path directory = failures(context);
        used.saveLogs(directory);
        evidence.accept(directory);
        System.err.println("logs of the nodes: " + directory.toAbsolutePath());
        cluster = null;
        used.close();
    }
}
