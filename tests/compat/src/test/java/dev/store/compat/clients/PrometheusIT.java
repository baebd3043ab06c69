package dev.store.compat.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.ExternalCommand;
import dev.store.harness.ExternalCommand.Result;
import dev.store.harness.Node;
import dev.store.harness.SharedCluster;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a real Prometheus with Store's alerting rules against a three-node cluster, which it finds through Store's
 * service discovery.
 */
@ExtendWith(SharedCluster.class)
@Timeout(600)
class PrometheusIT {
    private static final Path RULES =
            Distribution.find().home().resolve("deploy").resolve("prometheus");

    private static final Pattern READY = Pattern.compile("\"value\":\\[[0-9.]+,\"([^\"]+)\"");
    private static final Pattern HEALTH = Pattern.compile("\"health\":\"([^\"]+)\"");

    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    private ExternalCommand find(String program, Path in) {
        Optional<Path> found = ExternalCommand.find(program).findFirst();
        assertTrue(found.isPresent(), program + " is not on the PATH (expected: the package prometheus)");
        return new ExternalCommand(List.of(found.orElseThrow().toString()), in, Map.of());
    }

    @Test
    void eachAlertFiresWhenItShould() throws IOException {
        for (String file : List.of("alerts.yml", "alerts-test.yml", "sync-alerts.yml", "sync-alerts-test.yml")) {
            Files.copy(RULES.resolve(file), directory.resolve(file));
        }
        try (ExternalCommand promtool = find("promtool", directory)) {
            Result checked = promtool.run("check", "rules", "alerts.yml");
            Result tested = promtool.run("test", "rules", "alerts-test.yml", "sync-alerts-test.yml");

            assertThat(checked.exitCode()).as(checked.output()).isZero();
            assertThat(tested.exitCode()).as(tested.output()).isZero();
        }
    }

    @Test
    void everyQueryOfTheDashboardIsValidPromQl() throws IOException {
        List<String> queries = new ArrayList<>();
        collectQueries(JsonParser.parseString(Files.readString(RULES.resolveSibling("grafana/store.json"))), queries);
        StringBuilder rules = new StringBuilder("groups:\n- name: dashboard\n  rules:\n");
        for (int i = 0; i < queries.size(); i++) {
            String query = queries.get(i).replace("$__rate_interval", "1m");
            rules.append("  - {record: query").append(i).append(", expr: ");
            rules.append(new JsonPrimitive(query)).append("}\n");
        }
        Files.writeString(directory.resolve("dashboard.yml"), rules);

        try (ExternalCommand promtool = find("promtool", directory)) {
            Result checked = promtool.run("check", "rules", "dashboard.yml");

            assertThat(queries).hasSizeGreaterThan(20);
            assertThat(checked.exitCode()).as(checked.output()).isZero();
            assertThat(checked.output()).contains(queries.size() + " rules found");
        }
    }

    private static void collectQueries(JsonElement element, List<String> queries) {
        if (element.isJsonArray()) {
            element.getAsJsonArray().forEach(item -> collectQueries(item, queries));
        } else if (element.isJsonObject()) {
            for (Map.Entry<String, JsonElement> field :
                    element.getAsJsonObject().entrySet()) {
                if (field.getKey().equals("expr")) {
                    queries.add(field.getValue().getAsString());
                } else {
                    collectQueries(field.getValue(), queries);
                }
            }
        }
    }

    @Test
    void threeMembersAreFoundAndScrapedAndAllRulesAreHealthy(Cluster cluster) throws Exception {
        try (ExternalCommand prometheus = find("prometheus", directory)) {
            register(cluster);
            Files.writeString(directory.resolve("prometheus.yml"), """
                    global:
                      scrape_interval: 1s
                      evaluation_interval: 1s
                    rule_files:
                      - %s
                    scrape_configs:
                      - job_name: store
                        http_sd_configs:
                          - url: http://%s/sd/prometheus?service=store
                            refresh_interval: 1s
                    """.formatted(
                            RULES.resolve("alerts.yml"), cluster.nodes().get(0).clientEndpoint()));
            int port = StoreCommand.freeBasePort();
            var running = prometheus.start(
                    "--config.file=prometheus.yml",
                    "--storage.tsdb.path=data",
                    "--web.listen-address=127.0.0.1:" + port);
            running.awaitPrinted("Server is ready to receive web requests");
            String api = "http://127.0.0.1:" + port + "/api/v1/";

            Await.until(
                    Await.TIMEOUT,
                    "three ready members",
                    () -> found(READY, api + "query?query=store_ready").equals(List.of("1", "1", "1")));
            Await.until(
                    Await.TIMEOUT,
                    "the evaluation of all rules",
                    () -> !found(HEALTH, api + "rules").contains("unknown"));

            assertThat(found(HEALTH, api + "rules")).hasSizeGreaterThan(10).containsOnly("ok");
        }
    }

    private void register(Cluster cluster) {
        StoreCommand store =
                new StoreCommand(Distribution.find(), directory, Map.of("STORE_ENDPOINTS", cluster.endpoints()));
        for (Node node : cluster.nodes()) {
            var done = store.run("service", "register", "store", node.clientEndpoint(), "--node", node.name());
            assertThat(done.exitCode()).as(done.output()).isZero();
        }
    }

    private List<String> found(Pattern pattern, String address) {
        try {
            String response = client.send(
                            HttpRequest.newBuilder(URI.create(address)).build(), BodyHandlers.ofString())
                    .body();
            return pattern.matcher(response)
                    .results()
                    .map(result -> result.group(1))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while asking Prometheus", e);
        }
    }
}
