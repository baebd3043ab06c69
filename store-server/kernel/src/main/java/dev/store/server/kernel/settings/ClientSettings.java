package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of the client port.
 *
 * @param listen the address to listen on
 * @param advertise the address at which clients and members reach it
 * @param maxConnections the maximum number of client connections
 * @param maxCallsPerConnection the maximum number of calls in flight on one connection
 * @param keepaliveTime the idle time after which the server sends a ping
 * @param keepaliveTimeout how long it waits for the response to a ping
 * @param minKeepaliveInterval the shortest interval at which clients may ping
 */
public record ClientSettings(
        Endpoint listen,
        Endpoint advertise,
        int maxConnections,
        int maxCallsPerConnection,
        Duration keepaliveTime,
        Duration keepaliveTimeout,
        Duration minKeepaliveInterval) {

    private static final int DEFAULT_CONNECTIONS = 13_000;
    private static final long DEFAULT_HEAP_BYTES = 512L << 20;
    private static final int HEAP_BYTES_PER_CONNECTION = 40 << 10;

    static final SettingsSection SECTION = new SettingsSection("client", ClientSettings::new);
    static final Setting<Endpoint> LISTEN = SECTION.setting(
            "listen", Endpoint.TYPE, "127.0.0.1:7400", "Address that the client port listens on, for gRPC and HTTP.");
    static final Setting<Optional<Endpoint>> ADVERTISE = SECTION.setting(
            "advertise",
            SettingType.optional(Endpoint.TYPE),
            "",
            "host:port at which clients and members reach the client port. Default: this node's entry in"
                    + " cluster.members, or else client.listen.");
    private static final Setting<Integer> MAX_CONNECTIONS = SECTION.setting(
            "max-connections",
            SettingType.number(0, 1_000_000),
            "0",
            "Maximum number of client connections. On further connections, all calls but heartbeats and administration fail with OVERLOADED. 0 means 13000, and one more for each 40 KiB of heap above 512 MiB; 15 % fewer with TLS.");
    private static final Setting<Integer> MAX_CALLS = SECTION.setting(
            "max-calls-per-connection",
            SettingType.number(1, 1_000_000),
            "10000",
            "Maximum number of calls and streams in flight on one connection. Further calls wait in the client.");
    private static final Setting<Duration> KEEPALIVE_TIME = SECTION.setting(
            "keepalive-time",
            SettingType.duration("1s", "2h"),
            "30s",
            "The server pings a connection that has been idle for this long.");
    private static final Setting<Duration> KEEPALIVE_TIMEOUT = SECTION.setting(
            "keepalive-timeout",
            SettingType.duration("100ms", "10m"),
            "10s",
            "The server closes a connection if a ping gets no response within this time.");
    private static final Setting<Duration> MIN_KEEPALIVE = SECTION.setting(
            "min-keepalive-interval",
            SettingType.duration("10ms", "1h"),
            "5s",
            "Clients that ping more often than this are disconnected. Values above 5s act as 5s, because"
                    + " members also ping each other.");

    ClientSettings(SettingValues values) {
        this(
                values.get(LISTEN),
                ClusterSettings.advertised(values, ADVERTISE, InitialMember::client, LISTEN),
                values.get(MAX_CONNECTIONS) > 0 ? values.get(MAX_CONNECTIONS) : connectionsOfHeap(),
                values.get(MAX_CALLS),
                values.get(KEEPALIVE_TIME),
                values.get(KEEPALIVE_TIMEOUT),
                values.get(MIN_KEEPALIVE));
    }

    /** The default connection limit for the heap of this process. */
    public static int connectionsOfHeap() {
        long more = Math.max(0, Runtime.getRuntime().maxMemory() - DEFAULT_HEAP_BYTES) / HEAP_BYTES_PER_CONNECTION;
        return (int) Math.min(1_000_000, DEFAULT_CONNECTIONS + more);
    }
}
