package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.Requests.compact;
import static dev.store.compat.differential.etcd.Requests.get;
import static dev.store.compat.differential.etcd.Requests.grant;
import static dev.store.compat.differential.etcd.Requests.op;
import static dev.store.compat.differential.etcd.Requests.txn;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.store.compat.differential.FuzzSettings;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Compares the KV, lease, watch, lock and election services and the JSON gateway with a real etcd. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(1_800)
class EtcdKeysIT {
    private Cluster cluster;
    private RealEtcd etcd;
    private EtcdConnection store;
    private KeyComparison servers;

    /** Also compares what only servers without any write can show. */
    @BeforeAll
    void start() {
        cluster = Cluster.create(1, Map.of());
        Node node = cluster.nodes().get(0);
        node.useProductMemory();
        node.start();
        store = new EtcdConnection(node.clientEndpoint());
        etcd = RealEtcd.start(cluster.directory());
        cluster.awaitReady(Await.TIMEOUT);
        try (KeyComparison fresh = new KeyComparison(etcd.connection(), store)) {
            fresh.same(grant(1, 3_600));
            fresh.same(get("a"));
            fresh.same(txn(op(get("a").setRevision(-1))));
            fresh.same(txn(op(get("a").setRevision(-2))));
            fresh.same(compact(-1));
            fresh.differs("etcd-compact-zero", compact(0));
        }
    }

    @AfterAll
    void stop() {
        try (Cluster started = cluster;
                RealEtcd real = etcd) {
            store.close();
        }
    }

    @BeforeEach
    void empty() {
        servers = new KeyComparison(etcd.connection(), store);
        for (EtcdConnection server : List.of(etcd.connection(), store)) {
            JsonArray leases = JsonParser.parseString(
                            server.post("/v3/lease/leases", "{}").body())
                    .getAsJsonObject()
                    .getAsJsonArray("leases");
            for (JsonElement lease : leases == null ? new JsonArray() : leases) {
                LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder()
                        .setID(lease.getAsJsonObject().get("ID").getAsLong())
                        .build();
                // The lease may have expired since it was listed.
                var _ = CallResult.of(() -> server.leases().leaseRevoke(revoke));
            }
        }
        servers.reset();
    }

    @AfterEach
    void report() {
        servers.close();
    }

    @Test
    void randomRequestsHaveTheSameResults() {
        new RandomSequence(servers, FuzzSettings.seed()).run(FuzzSettings.count(600, 5_000));
    }

    @Test
    void watchesHaveTheSameResponses() {
        new WatchScenarios(servers).run();
    }

    @Test
    void theJsonGatewayHasTheSameResponses() {
        new GatewayScenarios(servers).run();
    }

    @Test
    void largeValuesAndRangesHaveTheSameResults() {
        new SizeScenarios(servers).run();
    }

    @Test
    void theListedDifferencesExist() {
        new KnownDifferences(servers).run();
    }
}
