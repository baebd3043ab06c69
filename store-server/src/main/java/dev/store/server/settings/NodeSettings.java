package dev.store.server.settings;

import java.nio.file.Path;
import java.time.Duration;

/**
 * Who this node is.
 *
 * @param name unique in the cluster
 * @param data folder of everything it keeps
 * @param shutdownTimeout longest time that a stop may take
 * @param warmUp whether the process warms up its request path after a start
 */
public record NodeSettings(String name, Path data, Duration shutdownTimeout, boolean warmUp) {
    static final Section SECTION = new Section("node");
    static final Setting<String> NAME =
            SECTION.setting("name", Kind.NAME, "n1", "Name of this node, unique in the cluster. Never changes.");
    private static final Setting<Path> DATA = SECTION.setting(
            "data",
            Kind.FOLDER,
            "store-data",
            "Folder that holds everything the node keeps: log, snapshots, database. Created if it does not exist.");
    private static final Setting<Duration> SHUTDOWN_TIMEOUT = SECTION.setting(
            "shutdown-timeout",
            Kind.duration("1s", "10m"),
            "15s",
            "Longest time between SIGTERM and the end of the process; past it the process ends at once.");
    private static final Setting<Boolean> WARM_UP = SECTION.setting(
            "warm-up",
            Kind.SWITCH,
            "true",
            "Once the node is ready, send a few dozen health checks and empty log entries, so that the first writes are fast.");

    NodeSettings(Values values) {
        this(values.get(NAME), values.get(DATA), values.get(SHUTDOWN_TIMEOUT), values.get(WARM_UP));
    }
}
