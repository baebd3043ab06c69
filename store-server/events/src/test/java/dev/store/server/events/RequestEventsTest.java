package dev.store.server.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.ListEventsRequest;
import dev.store.api.v1.ReviewChange;
import dev.store.server.testing.OneReviewNode;
import dev.store.server.testing.TestAccessControl;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that change requests appear in the event feed and in the metrics. */
class RequestEventsTest extends OneReviewNode {
    private List<ChangeEvent> events(String token, String namePart) {
        return EventsGrpc.newBlockingStub(access.as(token))
                .list(ListEventsRequest.newBuilder()
                        .setNamespace(namespace)
                        .setFilter(EventFilter.newBuilder().setNameContains(namePart))
                        .build())
                .getEventsList();
    }

    private static String summary(ChangeEvent event) {
        return String.join(
                        " ",
                        event.getAction().name().replace("EVENT_ACTION_", ""),
                        event.getPart(),
                        event.getPrincipal(),
                        event.getConfig().getReview().getApprover())
                .strip();
    }

    @Test
    void everyStepIsAnEventAndAnApprovedWriteNamesItsRequester() {
        review("bob").approve(decision(request("carol", ENTRY, "1")));
        review("bob").reject(decision(request("carol", ENTRY, "2")));
        review("carol").reject(decision(request("carol", ENTRY, "3")));
        long retention = submit(
                "alice",
                ReviewChange.newBuilder()
                        .setSetRetention(ConfigSetRetentionRequest.newBuilder()
                                .setGroup("pay")
                                .setRetention(ConfigRetention.newBuilder().setMaxVersions(5))));
        review("bob").approve(decision(retention));

        assertThat(events("bob", ""))
                .map(RequestEventsTest::summary)
                .containsExactlyInAnyOrder(
                        "SUBMITTED request token:carol",
                        "APPROVED request token:bob",
                        "PUBLISHED  token:carol token:bob",
                        "SUBMITTED request token:carol",
                        "REJECTED request token:bob",
                        "SUBMITTED request token:carol",
                        "WITHDRAWN request token:carol",
                        "SUBMITTED request token:alice",
                        "APPROVED request token:bob",
                        "CREATED retention token:alice token:bob");
    }

    @Test
    void aRequestIsFoundByEachTargetButOnlyByReadersOfAll() {
        long id = submit(
                "carol",
                ReviewChange.newBuilder()
                        .setPublish(publication("other/a", "requested content").addDrafts(text(ENTRY, "1"))));

        assertThat(events("bob", ENTRY)).singleElement().satisfies(event -> {
            assertThat(event.getConfig().getRequest().getId()).isEqualTo(id);
            assertThat(event.toString()).doesNotContain("requested content");
        });
        assertThat(events("dave", "")).isEmpty();
    }

    @Test
    void theMetricCountsRequestsUntilTheyAreClosed() throws Exception {
        double before = openRequests();

        long id = request("carol", ENTRY, "1");
        assertThat(openRequests()).isEqualTo(before + 1);

        review("bob").reject(decision(id));
        assertThat(openRequests()).isEqualTo(before);
    }

    private double openRequests() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node().clientEndpoint() + "/metrics"))
                .header("Authorization", "Bearer " + TestAccessControl.secret("root"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith("store_config_open_requests "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }
}
