package dev.store.compat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.RangeRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.TlsConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs an unmodified Patroni with a real PostgreSQL on Store, through the etcd API and through the Consul API. */
@Timeout(600)
class PatroniIT {
    private static final Duration CALL = Duration.ofSeconds(5);

    @TempDir
    Path directory;

    @Test
    void thePrimaryKeepsItsLeaderKeyWhileLeadersOfStoreAreKilled() throws Exception {
        try (Cluster cluster = Cluster.start(3, Map.of())) {
            survivesLeaderKills(cluster, "etcd3: {hosts: [%s]}".formatted(hosts(cluster)));
        }
    }

    @Test
    @Tag("long")
    void thePrimaryKeepsItsLeaderKeyOverTlsToo() throws Exception {
        try (Cluster cluster = Cluster.start(3, TlsConfig.settings())) {
            survivesLeaderKills(cluster, etcdOverTls(cluster));
        }
    }

    @Test
    void patroniWorksOverTlsThroughBothApisAndRegistersItsService() throws Exception {
        try (Cluster cluster = Cluster.start(1, withTlsAndChecks());
                Patroni byEtcd = new Patroni(directory, "shop", "pg1", etcdOverTls(cluster));
                Patroni byConsul = new Patroni(directory, "demo", "p1", consulOverTls(cluster))) {
            byEtcd.awaitRole("master");
            assertThat(leaderKey(cluster)).isEqualTo("pg1");
            byConsul.awaitRole("master");

            awaitPassing(cluster, "primary", "demo/p1 " + byConsul.postgresPort() + " [db, master, primary]");
            assertThat(byEtcd.list()).containsPattern("pg1 .*Leader");
            assertThat(byConsul.list()).containsPattern("p1 .*Leader");
        }
    }

    @Test
    @Tag("long")
    void theServiceOfThePrimaryMovesWithAFailover() throws Exception {
        try (Cluster cluster = Cluster.start(1, withTlsAndChecks());
                Patroni first = new Patroni(directory, "demo", "p1", consulOverTls(cluster))) {
            first.awaitRole("master");
            try (Patroni second = new Patroni(directory, "demo", "p2", consulOverTls(cluster))) {
                second.awaitRole("replica");
                awaitPassing(cluster, "replica", "demo/p2 " + second.postgresPort() + " [db, replica]");

                first.close();

                second.awaitRole("master");
                awaitPassing(cluster, "db", "demo/p2 " + second.postgresPort() + " [db, master, primary]");
            }
        }
    }

    /** Patroni starts while the first of its hosts is down. */
    private void survivesLeaderKills(Cluster cluster, String store) throws Exception {
        Node first = cluster.nodes().get(0);
        first.kill();
        try (Patroni patroni = new Patroni(directory, "shop", "pg1", store)) {
            patroni.awaitRole("master");
            assertThat(leaderKey(cluster)).isEqualTo("pg1");
            first.start();
            cluster.awaitReady(Await.TIMEOUT);

            for (int kill = 0; kill < 2; kill++) {
                Node killed = cluster.leader();
                killed.kill();
                patroni.awaitMoreLoops();
                assertThat(leaderKey(cluster)).isEqualTo("pg1");
                killed.start();
                cluster.awaitReady(Await.TIMEOUT);
            }

            assertThat(patroni.status("role")).isEqualTo("master");
            assertThat(patroni.status("timeline"))
                    .as("timeline, as the primary never changed: %s", patroni.log())
                    .isEqualTo("1");
            assertThat(patroni.log()).doesNotContain("demot");
        }
    }

    /** Patroni registers an HTTP check of its own REST API. */
    private static Map<String, String> withTlsAndChecks() {
        Map<String, String> settings = new HashMap<>(TlsConfig.settings());
        settings.put("checks.enabled", "true");
        settings.put("checks.allowed", "127.0.0.1");
        return settings;
    }

    private static String hosts(Cluster cluster) {
        return cluster.nodes().stream().map(Node::clientEndpoint).collect(Collectors.joining(", "));
    }

    private String etcdOverTls(Cluster cluster) throws IOException {
        return "etcd3: {protocol: https, cacert: %s, hosts: [%s]}".formatted(caFile(cluster), hosts(cluster));
    }

    private String consulOverTls(Cluster cluster) throws IOException {
        return """
                consul:
                  url: https://%s
                  cacert: %s
                  register_service: true
                  service_tags: [db]
                  service_check_interval: 1s
                """.formatted(hosts(cluster), caFile(cluster));
    }

    /** A copy that the user {@code postgres} can read. */
    private Path caFile(Cluster cluster) throws IOException {
        Path copy = directory.resolve("ca.pem");
        if (!Files.exists(copy)) {
            Files.copy(Path.of(cluster.nodes().get(0).setting("tls.authorities")), copy);
            Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));
        }
        return copy;
    }

    /** Waits until exactly one instance of the service has a tag and a passing check of its own. */
    private void awaitPassing(Cluster cluster, String tag, String instance) throws Exception {
        HttpClient http = TrustingClients.of(caFile(cluster));
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("https://" + hosts(cluster) + "/v1/health/service/demo?passing&tag=" + tag))
                .timeout(CALL)
                .build();
        Await.until(Await.TIMEOUT, instance, () -> {
            List<String> passing = describe(
                    http.sendAsync(request, BodyHandlers.ofString()).join().body());
            if (!passing.equals(List.of(instance))) {
                throw new IllegalStateException("passing instances: " + passing);
            }
            return true;
        });
    }

    private static List<String> describe(String health) {
        List<String> instances = new ArrayList<>();
        for (JsonElement entry : JsonParser.parseString(health).getAsJsonArray()) {
            JsonObject service = entry.getAsJsonObject().getAsJsonObject("Service");
            String id = service.get("ID").getAsString();
            assertThat(entry.getAsJsonObject().getAsJsonArray("Checks").asList())
                    .map(JsonElement::getAsJsonObject)
                    .filteredOn(check -> check.get("ServiceID").getAsString().equals(id))
                    .map(check -> check.get("Status").getAsString())
                    .containsExactly("passing");
            List<String> tags = service.getAsJsonArray("Tags").asList().stream()
                    .map(JsonElement::getAsString)
                    .toList();
            instances.add(id + " " + service.get("Port") + " " + tags);
        }
        return instances;
    }

    private static String leaderKey(Cluster cluster) {
        return cluster
                .live()
                .get(0)
                .client()
                .kv(CALL)
                .range(RangeRequest.newBuilder()
                        .setRange(dev.store.api.v1.Range.newBuilder()
                                .setKeys(KeySelector.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("/service/shop/leader"))))
                        .build())
                .getResult()
                .getEntriesList()
                .stream()
                .map(entry -> entry.getValue().toStringUtf8())
                .collect(Collectors.joining());
    }
}
