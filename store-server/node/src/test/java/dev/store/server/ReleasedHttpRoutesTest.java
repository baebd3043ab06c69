package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.released.ReleasedLists;
import dev.store.server.kernel.http.ApiErrors;
import dev.store.server.node.console.api.ApiMethod;
import dev.store.server.node.console.api.ApiMethods;
import dev.store.server.testing.OneNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests that a node still serves the released HTTP routes. Each protocol adapter has its own test. */
class ReleasedHttpRoutesTest extends OneNode {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void everyReleasedTopLevelPathIsStillServed() throws Exception {
        // The response to an unknown path lists the routing table.
        List<String> served = Pattern.compile("(?<=of |, )/[^,)]*")
                .matcher(get("/unknown").body())
                .results()
                .map(MatchResult::group)
                .toList();

        assertThat(served).contains("/health");
        assertThat(ReleasedLists.missing("routes-node.txt", served)).isEmpty();
        assertThat(get("/ui").statusCode()).isEqualTo(302);
    }

    @Test
    void everyReleasedPathOfTheJsonApiKeepsItsMethods() throws Exception {
        List<String> served = new ArrayList<>();
        for (ApiMethod method : ApiMethods.onClassPath().all()) {
            served.add("POST " + ApiErrors.API_PREFIX + method.path());
            if (method.allowsGet()) {
                served.add("GET " + ApiErrors.API_PREFIX + method.path());
            }
        }

        assertThat(ReleasedLists.missing("routes-api.txt", served)).isEmpty();
    }

    private HttpResponse<String> get(String path) throws Exception {
        URI address = URI.create("http://" + node().clientEndpoint() + path);
        return http.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
    }
}
