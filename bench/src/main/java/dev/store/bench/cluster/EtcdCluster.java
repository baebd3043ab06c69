package dev.store.bench.cluster;

import dev.store.harness.ExternalCommand;
import dev.store.harness.HarnessException;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of real etcd processes. It uses the defaults, except for a quota that a run cannot reach. */
public final class EtcdCluster extends Cluster {
    /** The options that differ from the defaults, apart from names and addresses. */
    public static final String OPTIONS = "--quota-backend-bytes=8589934592";

    private final Path program;

    private EtcdCluster(Path program, int size) {
        super(size, 2);
        this.program = program;
    }

    /** Returns the path of the etcd binary, if it is on the {@code PATH}. */
    public static Optional<Path> find() {
        return ExternalCommand.find("etcd").findFirst();
    }

    /** Starts a cluster and waits until each node knows the leader. */
    public static EtcdCluster start(int size) {
        Path program = find().orElseThrow(
                        () -> new HarnessException("no etcd on the PATH; run bench/build-etcd, or install etcd"));
        return started(new EtcdCluster(program, size));
    }

    @Override
    NodeCommand command(int node, Path own) {
        String members = IntStream.range(0, size())
                .mapToObj(i -> name(i) + "=" + peerUrl(i))
                .collect(Collectors.joining(","));
        String clientUrl = "http://" + endpoints().get(node);
        // Do not inherit settings that the shell has for another etcd.
        List<String> words = new ArrayList<>(List.of("env"));
        System.getenv().keySet().stream()
                .filter(variable -> variable.startsWith("ETCD_"))
                .forEach(variable -> words.addAll(List.of("-u", variable)));
        words.addAll(List.of(
                program.toString(),
                "--name=" + name(node),
                "--data-dir=" + own.resolve("data"),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl(node),
                "--initial-advertise-peer-urls=" + peerUrl(node),
                "--initial-cluster=" + members,
                "--initial-cluster-token=" + directory().getFileName(),
                OPTIONS));
        return new NodeCommand(words, Map.of());
    }

    @Override
    Role role(int node) {
        return GrpcRoleProbe.query(endpoints().get(node), administrator(), channel -> {
            StatusResponse status = MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            if (status.getLeader() == 0) {
                return Role.UNKNOWN;
            }
            return status.getLeader() == status.getHeader().getMemberId() ? Role.LEADER : Role.FOLLOWER;
        });
    }

    private String peerUrl(int node) {
        return "http://127.0.0.1:" + port(node, 1);
    }
}
