package dev.store.bench.cluster;

import dev.store.harness.HarnessException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A cluster of Consul servers. It uses the defaults, except that it raises the limit of 200 connections per client host
 * and disables the update check.
 */
public final class ConsulCluster extends Cluster {
    private static final int GOSSIP = 1;
    private static final int RAFT = 2;
    private static final int DNS = 3;

    private final Path program;
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();

    private ConsulCluster(Path program, int size) {
        super(size, 4);
        this.program = program;
    }

    /** Starts a cluster and waits until each server knows the leader. */
    public static ConsulCluster start(Path program, int size) {
        return started(new ConsulCluster(program, size));
    }

    /** Returns a server's DNS address. */
    public InetSocketAddress dnsAddress(int node) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port(node, DNS));
    }

    @Override
    NodeCommand command(int node, Path own) {
        List<String> words = new ArrayList<>(List.of(
                program.toString(),
                "agent",
                "-server",
                "-bootstrap-expect=" + size(),
                "-node=" + name(node),
                "-disable-host-node-id",
                "-data-dir=" + own.resolve("data"),
                "-bind=127.0.0.1",
                "-client=127.0.0.1",
                "-http-port=" + port(node, 0),
                "-serf-lan-port=" + port(node, GOSSIP),
                "-server-port=" + port(node, RAFT),
                "-serf-wan-port=-1",
                "-dns-port=" + port(node, DNS),
                "-grpc-port=-1",
                "-retry-interval=1s",
                "-hcl=limits { http_max_conns_per_client = 100000 }",
                // Do not contact any other machine.
                "-hcl=disable_update_check = true"));
        for (int other = 0; other < size(); other++) {
            words.add("-retry-join=127.0.0.1:" + port(other, GOSSIP));
        }
        return new NodeCommand(words, Map.of());
    }

    @Override
    Role role(int node) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + endpoints().get(node) + "/v1/status/leader"))
                .timeout(Duration.ofSeconds(2))
                .build();
        try {
            String leader = http.send(request, BodyHandlers.ofString()).body();
            if (!leader.matches("\"[0-9.]+:[0-9]+\"")) {
                return Role.UNKNOWN;
            }
            return leader.endsWith(":" + port(node, RAFT) + "\"") ? Role.LEADER : Role.FOLLOWER;
        } catch (IOException e) {
            return Role.UNKNOWN;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while asking " + name(node) + " for its leader");
        }
    }
}
