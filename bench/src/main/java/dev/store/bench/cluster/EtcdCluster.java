package dev.store.bench.cluster;

import com.google.protobuf.ByteString;
import dev.store.bench.load.ClientCredentials;
import dev.store.harness.ExternalCommand;
import dev.store.harness.HarnessException;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster of real etcd processes. It uses the defaults, except for a quota that a run cannot reach. */
public final class EtcdCluster extends Cluster {
    /** The options that differ from the defaults, apart from names and addresses. */
    public static final String OPTIONS = "--quota-backend-bytes=8589934592";

    private final Path program;
    private final @Nullable EtcdSecurity security;

    private EtcdCluster(Path program, int size, @Nullable EtcdSecurity security) {
        super(size, security == null ? 2 : 3);
        this.program = program;
        this.security = security;
    }

    /** Returns the path of the etcd binary, if it is on the {@code PATH}. */
    public static Optional<Path> find() {
        return ExternalCommand.find("etcd").findFirst();
    }

    /** Starts a cluster and waits until each node knows the leader. */
    public static EtcdCluster start(int size) {
        return started(new EtcdCluster(program(), size, null));
    }

    /**
     * Starts a cluster with TLS and authentication. Its {@link #applicationToken} may read and write one range of keys.
     *
     * @param layout the installation of Store that issues the certificates
     */
    public static EtcdCluster startSecure(int size, Path layout, ByteString firstKey, ByteString endKey) {
        return started(new EtcdCluster(program(), size, new EtcdSecurity(layout, firstKey, endKey)));
    }

    private static Path program() {
        return find().orElseThrow(
                        () -> new HarnessException("no etcd on the PATH; run bench/build-etcd, or install etcd"));
    }

    @Override
    void form() {
        if (security != null) {
            security.writeFiles(directory(), size());
        }
        super.form();
        if (security != null) {
            security.enableAuthentication(endpoints().get(0));
        }
    }

    @Override
    public ClientCredentials administrator() {
        return security == null ? ClientCredentials.NONE : security.administrator();
    }

    /** Returns the token for applications, in a secure cluster. */
    public String applicationToken() {
        return Objects.requireNonNull(security).applicationToken();
    }

    @Override
    NodeCommand command(int node, Path own) {
        String members = IntStream.range(0, size())
                .mapToObj(i -> name(i) + "=" + peerUrl(i))
                .collect(Collectors.joining(","));
        String clientUrl = scheme() + endpoints().get(node);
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
        if (security != null) {
            words.addAll(EtcdSecurity.flags(directory(), name(node)));
            // On a TLS port that also serves HTTP, etcd runs gRPC on Go's slower HTTP server, and advises against it.
            words.add("--listen-client-http-urls=https://127.0.0.1:" + port(node, 2));
        }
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
        return scheme() + "127.0.0.1:" + port(node, 1);
    }

    private String scheme() {
        return security == null ? "http://" : "https://";
    }
}
