package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.network.TcpProxy;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.proposal.Proposer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that replication switches between gRPC and replication links (direct connections without gRPC) without losing
 * an entry or the leader. Each Raft port is behind a proxy.
 */
@Timeout(90)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReplicationLinkTest {
    private final Map<String, TcpProxy> proxies = new HashMap<>();
    private Cluster cluster;
    private String leader;
    private int writes;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = new Cluster(directory);
        Map<String, Integer> ports = new HashMap<>();
        for (String name : List.of("n1", "n2", "n3")) {
            ports.put(name, Cluster.freePort());
            TcpProxy proxy = TcpProxy.to(Objects.requireNonNull(ports.get(name)));
            proxies.put(name, proxy);
            cluster.addresses.put(name, new PeerAddress(name, proxy.endpoint(), "client-of-" + name + ":1"));
        }
        cluster.tuning = options -> new ReplicaOptions(
                options.self(),
                options.groupId(),
                options.initialMembers(),
                new ReplicaOptions.Location(
                        options.dataDirectory(),
                        "127.0.0.1:" + ports.get(options.self().name())),
                // No election may interfere, however busy the machine is.
                new ReplicaOptions.Timings(Duration.ofSeconds(3), Duration.ofSeconds(5), Cluster.TIMEOUT),
                options.storage(),
                options.batching());
        cluster.start(3);
    }

    @BeforeEach
    void awaitLinks() {
        cluster.putWithRetries(cluster.leader(), "first", "v");
        leader = cluster.leader();
        Cluster.await("a link to each follower", this::linked);
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
        for (TcpProxy proxy : proxies.values()) {
            proxy.close();
        }
    }

    @Test
    void entriesOfEverySizeTravelOverTheLinks() {
        int opened = linksOpened();

        for (int bytes : new int[] {0, 100, 70_000, Proposer.MAX_COMMAND_BYTES - 100}) {
            writeAndAwaitEverywhere("x".repeat(bytes));
        }

        assertThat(linked()).isTrue();
        assertThat(linksOpened()).isEqualTo(opened);
    }

    @Test
    void anEntryOnSilentLinksIsSentAgainOverGrpc() {
        long term = cluster.replica(leader).term();
        int opened = linksOpened();
        proxies.values().forEach(TcpProxy::silenceLinks);

        writeAndAwaitEverywhere("v");

        Cluster.await("new links", () -> linksOpened() >= opened + 2 && linked());
        assertThat(cluster.replica(leader).term()).isEqualTo(term);
    }

    @Test
    void followersThatRefuseLinksGetEntriesOverGrpc() throws IOException {
        try {
            for (TcpProxy proxy : proxies.values()) {
                proxy.refuseLinks(true);
                proxy.drop();
            }

            writeAndAwaitEverywhere("v");

            assertThat(linked()).isFalse();
        } finally {
            proxies.values().forEach(proxy -> proxy.refuseLinks(false));
        }
    }

    private void writeAndAwaitEverywhere(String value) {
        long revision = cluster.put(leader, "key " + ++writes, value).getRevision();
        for (String member : cluster.nodes.keySet()) {
            Cluster.await(
                    "the write on " + member,
                    () -> cluster.replica(member).info().revision() >= revision);
            assertThat(cluster.readLocal(member, "key " + writes).equals(value)).isTrue();
        }
    }

    private boolean linked() {
        return cluster.replica(leader).core().appenders.allLinked();
    }

    private int linksOpened() {
        return proxies.values().stream().mapToInt(TcpProxy::linksOpened).sum();
    }
}
