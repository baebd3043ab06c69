package dev.store.server.zookeeper;

import dev.store.api.error.StoreException;
import dev.store.api.text.ListText;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.server.kernel.settings.DefaultPort;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.OptionalPort;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings of the ZooKeeper adapter.
 *
 * @param listen the address to listen on; empty for no port
 * @param chosen whether the address was named explicitly, in which case the node does not start without the port
 * @param namespace the namespace that holds the tree
 * @param minSessionTimeout the lower bound for the timeout that a client asks for
 * @param maxSessionTimeout the upper bound
 * @param containerCheckInterval how often the leader deletes empty containers and expired TTL nodes
 * @param servicePaths the paths under which registered instances also appear as services
 */
public record ZooKeeperSettings(
        Optional<Endpoint> listen,
        boolean chosen,
        String namespace,
        Duration minSessionTimeout,
        Duration maxSessionTimeout,
        Duration containerCheckInterval,
        List<String> servicePaths)
        implements OptionalPort {
    private static final int AFTER_CLIENTS = 4;
    private static final String AUTO = "auto";

    public static final SettingsSection SECTION =
            new SettingsSection("zookeeper", ZooKeeperSettings::new).withSharedPrefix();

    private static final SettingType<Optional<Endpoint>> ADDRESS = SettingType.optional(Endpoint.TYPE);

    static final Setting<Optional<Endpoint>> LISTEN = SECTION.setting(
            "listen",
            new SettingType<>(
                    ADDRESS.label(),
                    text -> text.equals(AUTO)
                            ? Optional.empty()
                            : ADDRESS.parser().apply(text),
                    ADDRESS.allowed(),
                    ADDRESS.range(),
                    false),
            "",
            "host:port that the port for ZooKeeper clients listens on. The value auto means 127.0.0.1 and the port of"
                    + " client.listen plus 4, normally 7404, which is skipped if it is in use. Default: no port.");

    private static final Setting<String> NAMESPACE = SECTION.setting(
            "namespace",
            SettingType.any("text", ZooKeeperSettings::validNamespace),
            ScopedKey.DEFAULT_NAMESPACE,
            "Namespace that holds the ZooKeeper tree. Use the same value on all members.");

    private static final Setting<Duration> MIN_TIMEOUT = SECTION.setting(
            "min-session-timeout",
            SettingType.duration("1s", "24h"),
            "4s",
            "Shortest timeout of a ZooKeeper session. A client that asks for less gets this.");

    private static final Setting<Duration> MAX_TIMEOUT = SECTION.setting(
            "max-session-timeout",
            SettingType.duration("1s", "24h"),
            "40s",
            "Longest timeout of a ZooKeeper session. A client that asks for more gets this.");

    private static final Setting<Duration> CHECK_INTERVAL = SECTION.setting(
            "container-check-interval",
            SettingType.duration("100ms", "1h"),
            "1m",
            "How often the leader deletes empty container nodes and expired TTL nodes.");

    private static final Setting<List<String>> SERVICE_PATHS = SECTION.setting(
            "service-paths",
            new SettingType<>("list of paths", ZooKeeperSettings::validPaths, paths -> true, "", true),
            "",
            "Paths under which the instances that Curator, Spring Cloud Zookeeper or Dubbo registers also appear as"
                    + " services, such as /services and /dubbo. Use the same value on all members. Default: none.");

    ZooKeeperSettings(SettingValues values) {
        this(
                values.text(LISTEN).equals(AUTO) ? DefaultPort.above(values, AFTER_CLIENTS) : values.get(LISTEN),
                !List.of("", AUTO).contains(values.text(LISTEN)),
                values.get(NAMESPACE),
                values.get(MIN_TIMEOUT),
                values.get(MAX_TIMEOUT),
                values.get(CHECK_INTERVAL),
                values.get(SERVICE_PATHS));
        values.check(
                minSessionTimeout.compareTo(maxSessionTimeout) <= 0,
                MIN_TIMEOUT,
                values.text(MIN_TIMEOUT),
                "at most zookeeper.max-session-timeout: " + values.text(MAX_TIMEOUT));
    }

    @Override
    public Setting<?> listenSetting() {
        return LISTEN;
    }

    /** {@link SettingType#listOf} would join two paths that a blank separates. */
    private static List<String> validPaths(String list) {
        List<String> paths = ListText.words(list);
        if (!paths.stream().allMatch(ZnodePaths::isValid)) {
            throw new IllegalArgumentException("absolute paths without a trailing slash, such as /services");
        }
        return paths;
    }

    private static String validNamespace(String name) {
        try {
            return Requests.namespace(name);
        } catch (StoreException e) {
            throw new IllegalArgumentException("the name of a namespace", e);
        }
    }
}
