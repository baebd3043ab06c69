package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.ClusterSpec;
import dev.store.harness.Node;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests members whose disk is slow, hung or nearly full, on one cluster with default settings. */
@Timeout(1_800)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SickMemberIT {

    private final Cluster cluster =
            Cluster.start(new ClusterSpec(3, Map.of(), false, true, true, false, List.of(), null));
    private final StoreClient client = StoreClient.builder()
            .endpoints(cluster.endpoints())
            .timeout(Duration.ofMinutes(2))
            .build();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AfterEach
    void heal() {
        cluster.nodes().forEach(node -> node.shim().heal());
        cluster.awaitReady(Await.TIMEOUT);
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void leaderThatIsShortOfDiskHandsOverAndWritesContinue() {
        Node full = cluster.leader();
        full.disk().fillUntilFree(200L << 20);
        try {
            Await.until(Await.TIMEOUT, "another leader", () -> !cluster.leader().equals(full));

            assertThat(client.kv().put("key", "value").join().header().revision())
                    .isPositive();
        } finally {
            full.disk().free();
        }
        Await.until(
                Await.TIMEOUT,
                "free space",
                () -> !full.client().status().getStorage().getFull());
    }

    @Test
    void leaderWithASlowDiskHandsOverAndNamesTheCause() {
        Node slow = cluster.leader();
        slow.shim().slowSyncs(Duration.ofMillis(600));

        Await.until(Await.TIMEOUT, "another leader, and a note about the disk", () -> {
            client.kv().put("key", "value").join();
            return !cluster.leader().equals(slow) && reports(slow, "disk: a sync takes .*");
        });
    }

    @Test
    void followerWithAHungDiskKeepsRespondingUnderLargeWrites() {
        Node hung = cluster.followers().get(0);
        hung.shim().hangSyncs();
        // More than the queue of the log writer holds.
        String value = "x".repeat(1_000_000);
        for (int i = 0; i < 80; i++) {
            client.kv().put("large", value).join();
        }

        // By then, the leader has given up on its requests and sent more, several times.
        Await.until(
                Await.TIMEOUT,
                "a stall of 20 s",
                () -> reports(hung, "disk: a sync has not completed for ([2-9]\\d|\\d{3}) s.*"));
        assertThat(hung.client().isReady()).isFalse();
    }

    @Test
    void stalledFollowerSendsAWaitingReaderAwayAndCanLaterTakeOverAnIdleCluster() {
        Node hung = cluster.followers().get(0);
        hung.shim().hangSyncs();
        client.kv().put("key", "value").join();
        // This read arrives before the member has noticed its stall, and must not wait for its deadline.
        RangeRequest read = RangeRequest.newBuilder()
                .setRange(Range.newBuilder().setKeys(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8("key"))))
                .build();
        assertThatThrownBy(() -> hung.client().kv(Await.TIMEOUT).range(read)).hasMessageContaining("disk is stalled");
        // The leader replaces its connections after 5 s.
        Await.until(
                Await.TIMEOUT,
                "a stall of 7 s",
                () -> reports(hung, "disk: a sync has not completed for ([7-9]|\\d{2,}) s.*"));

        heal();
        Await.until(
                Await.TIMEOUT,
                "a transfer to " + hung,
                () -> client.cluster()
                        .transferLeadership(hung.name())
                        .handle((done, failure) -> failure == null)
                        .join());
    }

    @Test
    void aConsulCheckStaysHealthyWhileItsMemberCannotRead() {
        Node hung = cluster.followers().get(0);
        assertThat(putAtAgent(
                        hung,
                        "service/register",
                        "{\"Name\":\"web\",\"Check\":{\"TTL\":\"10s\",\"Status\":\"passing\"}}"))
                .isEqualTo(200);
        assertThat(putAtAgent(hung, "check/pass/service:web", "")).isEqualTo(200);
        hung.shim().hangSyncs();
        client.kv().put("key", "value").join();

        Await.until(Await.TIMEOUT, "a stall of 13 s", () -> {
            assertThat(putAtAgent(hung, "check/pass/service:web", "")).isNotEqualTo(200);
            return reports(hung, "disk: a sync has not completed for (1[3-9]|[2-9]\\d) s.*");
        });

        assertThat(client.services()
                        .resolve(ServiceQuery.of("web").every().linearizable())
                        .join()
                        .instances())
                .extracting(ServiceInstance::health)
                .containsExactly(Health.PASSING);
    }

    private int putAtAgent(Node node, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + node.clientEndpoint() + "/v1/agent/" + path))
                .PUT(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .join()
                .statusCode();
    }

    private static boolean reports(Node node, String problem) {
        return node.client().status().getProblemsList().stream().anyMatch(text -> text.matches(problem));
    }
}
