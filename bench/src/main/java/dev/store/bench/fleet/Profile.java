package dev.store.bench.fleet;

import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * What one application registers and subscribes to. It is the same for every system and in every run.
 *
 * @param generation how often the application has been replaced
 * @param watched the services that it subscribes to; the large service can only be the first
 */
record Profile(int number, int generation, String service, List<String> watched, Duration ttl) {
    static final String PREFIX = "fleet-";
    static final String LARGE_SERVICE = PREFIX + "large";
    static final ConfigKey ENTRY =
            ConfigKey.newBuilder().setGroup("fleet").setName("shared").build();
    static final int PORT = 8080;
    /** Metadata that brings an instance to about 170 bytes. */
    static final String BUILD = "0123456789".repeat(9);

    private static final int LARGE_SERVICE_INSTANCES = 500;
    private static final int SERVICE_INSTANCES = 10;
    private static final int WATCHED_SERVICES = 5;
    private static final int APPLICATIONS_PER_LARGE_WATCHER = 10;

    static Profile of(int number, int fleetSize, Duration ttl) {
        int large = largeServiceSize(fleetSize);
        int services = Math.max(WATCHED_SERVICES, (fleetSize - large) / SERVICE_INSTANCES);
        List<String> watched = new ArrayList<>(new Random(number)
                .ints(0, services)
                .distinct()
                .limit(WATCHED_SERVICES)
                .mapToObj(service -> PREFIX + service)
                .toList());
        if (number % APPLICATIONS_PER_LARGE_WATCHER == 0) {
            watched.set(0, LARGE_SERVICE);
        }
        return new Profile(
                number,
                0,
                number < large ? LARGE_SERVICE : PREFIX + (number - large) / SERVICE_INSTANCES,
                List.copyOf(watched),
                ttl);
    }

    private static int largeServiceSize(int fleetSize) {
        return Math.min(LARGE_SERVICE_INSTANCES, fleetSize / 2);
    }

    Profile successor() {
        return new Profile(number, generation + 1, service, watched, ttl);
    }

    String id() {
        return id(number, generation);
    }

    static String id(int number, int generation) {
        return "app-" + number + "-" + generation;
    }

    /** The number of the application that has this {@link #address}. */
    static int numberAt(String address) {
        return (ByteBuffer.wrap(InetAddress.ofLiteral(address).getAddress()).getInt() & 0xffffff) - (1 << 16);
    }

    /** The application's own loopback address. Consul's agent routes tell hosts apart by it. */
    String address() {
        return "127." + (1 + (number >> 16)) + "." + ((number >> 8) & 0xff) + "." + (number & 0xff);
    }

    Instance instance() {
        return Instance.newBuilder()
                .setService(service)
                .setNode("host-" + number)
                .setId(id())
                .setAddress(address())
                .addPorts(Port.newBuilder().setName("http").setNumber(PORT))
                .putMetadata("build", BUILD)
                .setTtlMs(ttl.toMillis())
                .build();
    }
}
