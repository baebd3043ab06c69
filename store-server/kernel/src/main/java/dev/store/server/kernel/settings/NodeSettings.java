package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Settings of this node.
 *
 * @param name its name, which is unique in the cluster
 * @param data its data directory
 * @param shutdownTimeout the maximum duration of a graceful shutdown
 * @param warmUp whether the process warms up its request path after a start
 * @param insecureNetwork whether other machines may reach the node without TLS or access control
 */
public record NodeSettings(String name, Path data, Duration shutdownTimeout, boolean warmUp, boolean insecureNetwork) {
    static final SettingsSection SECTION = new SettingsSection("node", NodeSettings::new);
    static final Setting<String> NAME = SECTION.setting(
            "name",
            SettingType.NAME,
            "n1",
            "Name of this node. It must be unique in the cluster, and cannot be changed later.");
    private static final Setting<Path> DATA = SECTION.setting(
            "data",
            SettingType.DIRECTORY,
            "store-data",
            "Data directory, with the Raft log, snapshots and database. It is created if it does not exist.");
    private static final Setting<Duration> SHUTDOWN_TIMEOUT = SECTION.setting(
            "shutdown-timeout",
            SettingType.duration("1s", "10m"),
            "15s",
            "Maximum time for a graceful shutdown after SIGTERM. After it, the process exits immediately.");
    private static final Setting<Boolean> WARM_UP = SECTION.setting(
            "warm-up",
            SettingType.SWITCH,
            "true",
            "Once the node is ready, run requests on scratch data and write empty log entries, so that the first real requests are fast.");
    private static final Setting<Boolean> INSECURE_NETWORK = SECTION.setting(
            "insecure-network",
            SettingType.SWITCH,
            "false",
            "Listen on addresses other than loopback without tls.mode: require and enforced access control. Any machine that"
                    + " reaches the node may then read and change all data. Use it only on a trusted network, or while you enable them.");

    NodeSettings(SettingValues values) {
        this(
                values.get(NAME),
                values.get(DATA),
                values.get(SHUTDOWN_TIMEOUT),
                values.get(WARM_UP),
                values.get(INSECURE_NETWORK));
    }

    /** Records an error if a path is in the data directory, whose copy must not reveal keys and whose loss must not include a backup. */
    public static void checkOutsideData(SettingValues values, Setting<?> setting, Path path, String kind) {
        Path data = values.get(DATA).toAbsolutePath().normalize();
        values.check(
                !path.toAbsolutePath().normalize().startsWith(data),
                setting,
                path,
                "a " + kind + " outside the data directory " + data);
    }
}
