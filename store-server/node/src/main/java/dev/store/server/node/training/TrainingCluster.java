package dev.store.server.node.training;

import dev.store.api.internal.FreePorts;
import dev.store.api.v1.MemberRole;
import dev.store.server.ServerMain;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.kernel.settings.SettingsSources;
import dev.store.server.node.Features;
import dev.store.server.node.warmup.WarmUp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A three-node cluster in this process, so that training also loads the classes that only followers and their leader
 * use. One node is restarted as in production: from a settings file, with existing data, as a standalone process. The
 * nodes therefore run until the process exits.
 */
final class TrainingCluster {
    private static final int SIZE = 3;
    private static final long POLL_NANOS = 5_000_000;

    private final Path directory;
    private final List<Integer> ports;
    private final List<StoreServer> nodes = new ArrayList<>();

    private TrainingCluster(Path directory, List<Integer> ports) {
        this.directory = directory;
        this.ports = ports;
    }

    /** Starts the cluster, and returns when all nodes know a leader and have caught up. */
    static TrainingCluster start(Path directory) throws IOException {
        TrainingCluster cluster = new TrainingCluster(Files.createDirectory(directory), FreePorts.take(2 * SIZE));
        for (int i = 0; i < SIZE; i++) {
            cluster.nodes.add(StoreServer.start(
                    Features.ALL,
                    Features.ALL.settings(new SettingsSources(null, Map.of(), cluster.settings(i))),
                    (reason, cause) -> Runtime.getRuntime().halt(1),
                    List.of()));
        }
        while (!cluster.nodes.stream().allMatch(node -> node.replica().info().ready())) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return cluster;
    }

    /** Runs the beginning of a warm-up. */
    void warmUp() throws IOException, InterruptedException {
        new WarmUp(Features.ALL, nodes.get(0)).run(1);
    }

    /** Restarts a follower, and returns its client endpoint. */
    String restartFollower() throws IOException {
        int follower = leads(nodes.get(0)) ? 1 : 0;
        nodes.get(follower).close();
        Path settings = directory.resolve("store.yaml");
        Files.write(
                settings,
                settings(follower).entrySet().stream()
                        .map(setting -> setting.getKey() + ": \"" + setting.getValue() + "\"")
                        .toList());
        ServerMain.launch(List.of("server", "--config", settings.toString()), Map.of());
        return clientEndpoint(follower);
    }

    /** The leader's client endpoint. */
    String leader() {
        return clientEndpoint(IntStream.range(0, SIZE)
                .filter(i -> leads(nodes.get(i)))
                .findFirst()
                .orElse(0));
    }

    private static boolean leads(StoreServer node) {
        return node.replica().info().role() == MemberRole.MEMBER_ROLE_LEADER;
    }

    private Map<String, String> settings(int i) {
        // Shorter election timeouts than in production, because all nodes are local.
        return Map.of(
                "raft.election-timeout-min", "300ms",
                "raft.election-timeout-max", "600ms",
                "node.warm-up", "false",
                "node.name", name(i),
                "node.data", directory.resolve(name(i)).toString(),
                "client.listen", clientEndpoint(i),
                "raft.listen", raftEndpoint(i),
                "http.listen", "127.0.0.1:0",
                "cluster.members",
                        IntStream.range(0, SIZE)
                                .mapToObj(j -> name(j) + "=" + raftEndpoint(j) + "/" + clientEndpoint(j))
                                .collect(Collectors.joining(",")));
    }

    private static String name(int i) {
        return "n" + (i + 1);
    }

    private String clientEndpoint(int i) {
        return "127.0.0.1:" + ports.get(2 * i);
    }

    private String raftEndpoint(int i) {
        return "127.0.0.1:" + ports.get(2 * i + 1);
    }
}
