package dev.store.e2e.clients;

import dev.store.harness.FaultProxy;
import dev.store.harness.Node;
import dev.store.harness.Ports;
import dev.store.harness.ProxiedConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The path from the drivers to the members: a proxy for each member, and whatever the {@link Topology} puts in front. */
final class ClientNetwork implements AutoCloseable {
    private static final String HOST_NAME = "members.store.test";
    /** The balancer keeps sending connections to a paused member for this long, as its health checks take time. */
    private static final Duration HEALTH_CHECK_DELAY = Duration.ofSeconds(3);

    /** Gives a command its own hosts file, and keeps its other lookups on this machine. */
    private static final String MOUNT = "mount --bind \"$0/hosts\" /etc/hosts"
            + " && mount --bind \"$0/resolv.conf\" /etc/resolv.conf && exec \"$@\"";

    private final Topology topology;
    private final List<Node> members;
    private final Path directory;
    private final List<FaultProxy> proxies = new ArrayList<>();
    private final @Nullable FaultProxy balancer;
    private final Map<Node, Instant> pausedSince = new HashMap<>();
    private int connections;
    private int addresses;

    ClientNetwork(Topology topology, List<Node> members, Path directory) throws IOException {
        this.topology = topology;
        this.members = List.copyOf(members);
        this.directory = directory;
        int port = Ports.free();
        for (Node member : members) {
            proxies.add(
                    topology == Topology.NAME
                            ? open(member, newAddress(), port)
                            : open(member, "127.0.0.1", Ports.free()));
        }
        balancer = topology == Topology.BALANCER
                ? FaultProxy.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), this::balance)
                : null;
        Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
        writeHosts();
    }

    private static FaultProxy open(Node member, String host, int port) {
        return FaultProxy.open(new InetSocketAddress(host, port), member::clientAddress);
    }

    private String newAddress() {
        addresses++;
        return "127.0.7." + addresses;
    }

    /** Chooses the members in turn, and skips the ones that it knows to be down. */
    private synchronized InetSocketAddress balance() {
        pausedSince.keySet().removeIf(member -> !member.isPaused());
        for (int tries = 0; ; tries++) {
            connections++;
            Node member = members.get(connections % members.size());
            FaultProxy proxy = proxyOf(member);
            boolean hung = member.isPaused()
                    && pausedSince
                            .computeIfAbsent(member, _ -> Instant.now())
                            .isBefore(Instant.now().minus(HEALTH_CHECK_DELAY));
            if (tries == members.size() || !(hung || proxy.isRefusing())) {
                return proxy.address();
            }
        }
    }

    /** The mounted file must be changed in place. Its length is constant, so that no reader finds it empty. */
    private void writeHosts() {
        String lines = proxies.stream()
                .map(proxy -> "%-15s %s\n".formatted(proxy.address().getHostString(), HOST_NAME))
                .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
        try {
            Files.writeString(directory.resolve("hosts"), lines, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The value of the drivers' {@code STORE_ENDPOINTS}. */
    String endpoints() {
        if (topology == Topology.NAME) {
            return HOST_NAME + ":" + proxies.get(0).address().getPort();
        }
        return (balancer == null ? proxies : List.of(balancer))
                .stream().map(FaultProxy::endpoint).collect(Collectors.joining(","));
    }

    /** The command under which a driver must run to use the endpoints; empty if it needs none. */
    List<String> launcher() {
        return topology == Topology.NAME
                ? List.of("unshare", "--map-root-user", "--mount", "sh", "-c", MOUNT, directory.toString())
                : List.of();
    }

    List<FaultProxy> proxies() {
        return List.copyOf(proxies);
    }

    FaultProxy proxyOf(Node member) {
        return proxies.get(members.indexOf(member));
    }

    /** Gives a stopped member another address, if the topology has a host name. */
    void readdress(Node member) {
        if (topology == Topology.NAME) {
            try (FaultProxy old = proxyOf(member)) {
                proxies.set(
                        members.indexOf(member),
                        open(member, newAddress(), old.address().getPort()));
            }
            writeHosts();
        }
    }

    /** Discards all data of the open connections from now on, as a firewall does that has lost its state. */
    void dropConnectionsSilently() {
        proxies.stream()
                .flatMap(proxy -> proxy.activeConnections(Duration.ofDays(1)).stream())
                .forEach(ProxiedConnection::blackhole);
    }

    @Override
    public void close() {
        try (balancer) {
            proxies.forEach(FaultProxy::close);
        }
    }
}
