package dev.store.server.consul.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.OneNode;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the cached lists of the catalog follow every change, and ignore the others. */
class CachedCatalogTest extends OneNode {
    private static final List<String> LISTS = List.of(
            "catalog/services",
            "catalog/nodes",
            "catalog/node/Host-1",
            "catalog/node/ab",
            "catalog/node-services/host-0",
            "health/node/host-0",
            "health/node/host-1",
            "health/node/127.0.0.1",
            "health/state/critical",
            "health/state/warning",
            "agent/services",
            "agent/checks",
            "catalog/nodes?near=host-1",
            "health/service/s1?filter=Service.Port!=80",
            "health/state/any?filter=Status==warning",
            "agent/checks?filter=Status==passing");

    private ConsulClient consul;
    private String scope;

    @BeforeEach
    void connect() {
        consul = new ConsulClient(node().server().clientPort());
        scope = "?ns=n" + node().revision();
    }

    /** A list with {@code ?pretty} is never cached. */
    @Test
    void aCachedListEqualsANewOneAndItsIndexRisesWhenItChanges() {
        Random random = new Random(Long.getLong("store.seed", 100));
        Map<String, Response> before = new HashMap<>();
        for (int step = 0; step < 60; step++) {
            String change = change(random);
            for (String list : LISTS) {
                String path = list.contains("?") ? list.replace("?", scope + "&") : list + scope;
                Response cached = consul.get(path);
                Response earlier = before.put(list, cached);
                assertThat(cached.json())
                        .as("%s after %s", list, change)
                        .isEqualTo(consul.get(path + "&pretty").json());
                if (earlier != null
                        && !list.startsWith("agent/")
                        && !earlier.body().equals(cached.body())) {
                    assertThat(cached.index()).as("%s after %s", list, change).isGreaterThan(earlier.index());
                }
            }
            assertThat(consul.get("health/state/critical" + scope).json())
                    .as("the critical checks after %s", change)
                    .isEqualTo(consul.get("health/state/any" + scope + "&filter=Status==critical")
                            .json());
        }
    }

    @Test
    void theListOfNodesIgnoresTheInstancesOfRegisteredNodes() {
        register("host-0", "passing");
        long index = consul.get("catalog/nodes" + scope).index();

        consul.put("catalog/register" + scope, """
                {"Node": "host-0", "Address": "10.0.0.1", "Service": {"Service": "second"}}""");

        assertThat(consul.get("catalog/services" + scope).body()).contains("second");
        assertThat(consul.get("catalog/nodes" + scope).index()).isEqualTo(index);
    }

    @Test
    void concurrentReadersGetEachWriteThatWasAcknowledgedBeforeThem() {
        List<CompletableFuture<?>> checks = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            String host = "host-" + i;
            register(host, "passing");
            for (int reader = 0; reader < 6; reader++) {
                checks.add(consul.getAsync("catalog/nodes" + scope)
                        .thenAccept(nodes -> assertThat(nodes.body()).contains(host)));
            }
        }
        checks.forEach(CompletableFuture::join);
    }

    @Test
    void aLongListIsCompressedForAClientThatAcceptsIt() throws Exception {
        IntStream.range(0, 8).forEach(i -> register("host-" + i, "passing"));
        String path = "health/state/any" + scope;
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node().server().clientPort() + "/v1/" + path))
                .header("Accept-Encoding", "gzip")
                .build();

        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<InputStream> response = client.send(request, HttpResponse.BodyHandlers.ofInputStream());

            assertThat(response.headers().firstValue("Content-Encoding")).contains("gzip");
            assertThat(new GZIPInputStream(response.body()))
                    .hasContent(consul.get(path).body());
        }
    }

    private String change(Random random) {
        int host = random.nextInt(2);
        int id = random.nextInt(3);
        String status = List.of("passing", "warning", "critical").get(random.nextInt(3));
        String node =
                "\"Node\": \"host-%d\", \"ID\": \"a%c000000-0000-0000-0000-000000000000\", \"Address\": \"10.0.0.%d\""
                        .formatted(host, 'a' + host, 1 + random.nextInt(2));
        String[] request = switch (random.nextInt(9)) {
            case 0, 1 ->
                new String[] {"catalog/register", """
                    {%s, "Service": {"Service": "s%d", "ID": "i%d", "Tags": ["t%d"]}}""".formatted(node, random.nextInt(2), id, random.nextInt(3))};
            case 2, 3 -> new String[] {"catalog/register", """
                    {%s, "SkipNodeUpdate": true, "Check": {"CheckID": "c%d", "Name": "c", "ServiceID": "i%2$d", "Status": "%s"}}""".formatted(node, id, status)};
            case 4 -> new String[] {"catalog/register", """
                    {%s, "SkipNodeUpdate": true, "Check": {"CheckID": "n", "Name": "n", "Status": "%s"}}""".formatted(node, status)};
            case 5 -> new String[] {"catalog/deregister", """
                    {"Node": "host-%d", "ServiceID": "%s"}""".formatted(host, random.nextInt(4) == 0 ? "" : "i" + id)};
            case 6 -> new String[] {"agent/service/register", """
                    {"Name": "s1", "ID": "own", "Port": %d, "Check": {"CheckID": "beat", "TTL": "1h"}}""".formatted(80 + id)};
            case 7 ->
                new String[] {"agent/check/update/beat", "{\"Status\": \"" + status + "\", \"Output\": \"" + id + "\"}"
                };
            default -> new String[] {"agent/maintenance", ""};
        };
        // Some of the requests name what does not exist, and are refused.
        consul.put(request[0] + scope + "&enable=" + random.nextBoolean(), request[1]);
        return String.join(" ", request);
    }

    @Test
    void onlyTheWaitersWhoseListHasChangedAreWoken() {
        register("host-0", "passing");
        register("host-1", "passing");
        List<String> untouched = List.of("catalog/services", "catalog/nodes", "health/node/host-0");
        Map<String, Long> indexes = new HashMap<>();
        Map<String, CompletableFuture<Response>> waiters = new HashMap<>();
        for (String list : untouched) {
            indexes.put(list, consul.get(list + scope).index());
            waiters.put(list, nextChange(list));
        }
        CompletableFuture<Response> ofHost = nextChange("health/node/host-1");
        CompletableFuture<Response> critical = nextChange("health/state/critical");

        setStatus("host-1", "critical");

        assertThat(ofHost.join().body()).contains("critical");
        assertThat(critical.join().body()).contains("host-1");
        for (String list : untouched) {
            assertThat(consul.get(list + scope).index()).as(list).isEqualTo(indexes.get(list));
            assertThat(waiters.get(list)).as(list).isNotDone();
        }
        consul.put("catalog/deregister" + scope, "{\"Node\": \"host-0\"}");
        waiters.forEach(
                (list, waiter) -> assertThat(waiter.join().index()).as(list).isGreaterThan(indexes.get(list)));
    }

    private CompletableFuture<Response> nextChange(String list) {
        return consul.getAsync(
                list + scope + "&wait=5m&index=" + consul.get(list + scope).index());
    }

    private void register(String host, String status) {
        Response response = consul.put("catalog/register" + scope, """
                {"Node": "%s", "Address": "10.0.0.1", "Service": {"Service": "%1$s"},
                 "Check": {"CheckID": "up", "Name": "up", "ServiceID": "%1$s", "Status": "%s"}}""".formatted(host, status));
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private void setStatus(String host, String status) {
        node().discovery()
                .updateCheck(UpdateCheckRequest.newBuilder()
                        .setNamespace(scope.substring("?ns=".length()))
                        .setRef(InstanceRef.newBuilder()
                                .setService(host)
                                .setNode(host)
                                .setId(host))
                        .setCheck("up")
                        .setStatus(HealthStatus.valueOf("HEALTH_STATUS_" + status.toUpperCase(Locale.ROOT)))
                        .build());
    }

    @Test
    void theAgentsChecksShowAnOutputThatIsNotStoredYet() {
        consul.put("agent/service/register" + scope, """
                {"Name": "own", "Check": {"CheckID": "beat", "TTL": "1h", "Status": "passing"}}""");

        for (String note : List.of("first", "second", "third")) {
            consul.put("agent/check/pass/beat" + scope + "&note=" + note, "");
            assertThat(consul.get("agent/checks" + scope)
                            .json()
                            .at("/beat/Output")
                            .asString())
                    .isEqualTo(note);
        }
    }

    @Test
    void theAgentsListFollowsItsRegistrations() {
        register("host-0", "passing");
        assertThat(consul.get("agent/services" + scope).json()).isEmpty();

        consul.put("agent/service/register" + scope, "{\"Name\": \"host-0\", \"ID\": \"own\"}");
        assertThat(consul.get("agent/services" + scope).json().propertyNames()).containsExactly("own");

        consul.put("agent/service/deregister/own" + scope, "");
        assertThat(consul.get("agent/services" + scope).json()).isEmpty();
    }
}
