package dev.store.server.process.training;

import dev.store.api.internal.FreePorts;
import dev.store.api.v1.MemberRole;
import dev.store.server.ServerMain;
import dev.store.server.StoreServer;
import dev.store.server.settings.SettingsLoader;
import dev.store.server.settings.SettingsSources;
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
 * Three nodes in this process, for what only followers, or only leaders of somebody, load. One of them was started again as
 * nodes in the field are: from a file of settings, with data, as the node of the whole process. So they end with the process.
 */
final class TrainingCluster {
    private static final int SIZE = 3;
    private static final long POLL_NANOS = 5_000_000;

    private final Path folder;
    private final List<Integer> ports;
    private final List<StoreServer> nodes = new ArrayList<>();

    private TrainingCluster(Path folder, List<Integer> ports) {
        this.folder = folder;
        this.ports = ports;
    }

    /** Returns when all nodes know a leader and have what it had. */
    static TrainingCluster start(Path folder) throws IOException {
        TrainingCluster cluster = new TrainingCluster(Files.createDirectory(folder), FreePorts.take(2 * SIZE));
        for (int i = 0; i < SIZE; i++) {
            cluster.nodes.add(StoreServer.start(
                    SettingsLoader.load(new SettingsSources(null, Map.of(), cluster.settings(i)))
                            .settings(),
                    (reason, cause) -> Runtime.getRuntime().halt(1)));
        }
        while (!cluster.nodes.stream().allMatch(node -> node.replica().info().ready())) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return cluster;
    }

    /** Starts a follower again; returns its address for clients. */
    String restartFollower() throws IOException {
        int follower = leads(nodes.get(0)) ? 1 : 0;
        nodes.get(follower).close();
        Path settings = folder.resolve("store.yaml");
        Files.write(
                settings,
                settings(follower).entrySet().stream()
                        .map(setting -> setting.getKey() + ": \"" + setting.getValue() + "\"")
                        .toList());
        ServerMain.launch(List.of("server", "--config", settings.toString()), Map.of());
        return clientEndpoint(follower);
    }

    /** The leader's address for clients. */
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
        // Shorter than a node in the field has: nobody here is far away.
        return Map.of(
                "raft.election-timeout-min", "300ms",
                "raft.election-timeout-max", "600ms",
                "node.name", name(i),
                "node.data", folder.resolve(name(i)).toString(),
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
