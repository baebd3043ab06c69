package dev.store.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.server.testing.OneNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests a node's {@code /metrics} endpoint. */
class MetricsEndpointTest extends OneNode {
    private final HttpClient client = HttpClient.newHttpClient();

    private HttpResponse<String> scrape() throws Exception {
        URI address = URI.create("http://" + node().clientEndpoint() + "/metrics");
        return client.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString());
    }

    private List<String> lines() throws Exception {
        return scrape().body().lines().toList();
    }

    @Test
    void eachPartOfTheNodeHasItsMetrics() throws Exception {
        assertThat(lines())
                .contains(
                        "store_raft_role{role=\"leader\"} 1.0",
                        "store_raft_role{role=\"follower\"} 0.0",
                        "store_ready 1.0",
                        "store_raft_voters 1.0",
                        "store_watches 0.0",
                        "store_leases 0.0",
                        "store_lock_waiters 0.0",
                        "store_instances{status=\"critical\"} 0.0",
                        "store_config_subscribers 0.0",
                        "store_storage_full 0.0",
                        "store_access_refusals_total{enforced=\"false\"} 0.0",
                        "etcd_server_has_leader 1")
                .anyMatch(line -> line.startsWith("store_memory_held_bytes{of=\"services and their instances\"} "))
                .anyMatch(line -> line.startsWith("jvm_memory_used_bytes{area=\"heap\"} "))
                .anyMatch(line -> line.startsWith("process_open_fds "));
    }

    @Test
    void callsAreCountedByMethodAndStatusCode() throws Exception {
        ByteString key = ByteString.copyFromUtf8(name());
        node().kv()
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(key))
                        .build());

        List<String> lines = lines();

        assertThat(lines)
                .contains("store_calls_total{code=\"OK\",method=\"Put\",service=\"store.v1.KV\"} 1.0")
                .contains("store_call_seconds_count{method=\"Put\",service=\"store.v1.KV\"} 1");
        assertThat(lines).noneMatch(line -> line.contains(name()));
    }

    /** Prometheus rejects a scrape in which a metric family occurs twice. */
    @Test
    void eachFamilyIsThereOnce() throws Exception {
        HttpResponse<String> page = scrape();

        List<String> families = page.body()
                .lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.substring(0, line.lastIndexOf(' ')))
                .toList();

        assertThat(families).doesNotHaveDuplicates().hasSizeGreaterThan(60);
        assertThat(page.headers().firstValue("content-type")).hasValue("text/plain; version=0.0.4; charset=utf-8");
    }

    /** The bundled alerts and dashboard refer only to metrics that exist. */
    @Test
    void alertsAndDashboardUseOnlyExistingMetrics() throws Exception {
        var _ = node().kv()
                .get(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .build());
        // Only a node with TLS has certificates, and only one with a target has backups.
        String known = scrape().body() + "store_certificate_expiry_timestamp_seconds"
                + " store_backup_last_success_timestamp_seconds store_backup_failing";
        Path deploy = Path.of("../../deploy");

        for (String file : List.of("prometheus/alerts.yml", "grafana/store.json")) {
            List<String> names = Pattern.compile("(store|jvm|process)_[a-z0-9_]+(?=[{\\[ ])")
                    .matcher(Files.readString(deploy.resolve(file)))
                    .results()
                    .map(MatchResult::group)
                    .distinct()
                    .toList();
            assertThat(names)
                    .hasSizeGreaterThan(10)
                    .allSatisfy(name -> assertThat(known).contains(name));
        }
    }
}
