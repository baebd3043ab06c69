package dev.store.server.node.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.server.testing.JsonApiClient;
import dev.store.server.testing.JsonApiClient.Event;
import dev.store.server.testing.JsonApiClient.Response;
import dev.store.server.testing.OneNode;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests the calls, streams, errors and OpenAPI document of the JSON API on a real node. */
@Timeout(120)
class JsonApiTest extends OneNode {
    private final JsonApiClient api = new JsonApiClient(node());

    @Test
    void grpcReadsWhatJsonWrote() throws Exception {
        String revision = put("grüße");

        var entry = node().kv()
                .get(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(name()))
                        .build())
                .getEntry();

        assertThat(entry.getValue().toStringUtf8()).isEqualTo("grüße");
        assertThat(entry.getModRevision()).hasToString(revision);
    }

    @ParameterizedTest
    @ValueSource(strings = {"watch/watch", "events/watch"})
    void aStreamResumesAfterItsLastEventId(String method) throws Exception {
        String request = method.equals("watch/watch") ? watch() : "{'filter': {'nameContains': '" + name() + "'}}";
        String lastId;
        try (Response stream = api.post(method, request)) {
            lastId = stream.nextWith("").id();
        }

        for (String value : new String[] {"before any event", "after an event"}) {
            String missed = put(value);
            try (Response stream = api.post(method, request, "Last-Event-ID", lastId)) {
                Event event = stream.nextWith("/events/0");
                assertThat(event.data().get("events")).hasSize(1);
                assertThat(event.id()).isEqualTo(missed);
                lastId = event.id();
            }
        }
    }

    @Test
    void resumingFromACompactedRevisionFails() throws Exception {
        String old = put("1");
        put("2");
        api.post("kv/compact", "{'revision': " + put("3") + "}").close();

        try (Response stream = api.post("watch/watch", watch(), "Last-Event-ID", old)) {
            assertThat(String.join("\n", stream.body().lines().toList())).contains("\"reason\":\"COMPACTED\"");
        }
    }

    @Test
    void onlyReadOnlyStreamsAcceptGet() throws Exception {
        try (Response stream = api.get("watch/watch?request=" + URLEncoder.encode(watch().replace('\'', '"'), UTF_8))) {
            String revision = put("live");
            assertThat(stream.nextWith("/events/0").id()).isEqualTo(revision);
        }
        assertThat(api.get("kv/put").error()).startsWith("405 ");
        assertThat(api.get("lease/keep-alive").error()).startsWith("405 ");
    }

    @Test
    void aKeepAliveSendsOneEventAndEnds() throws Exception {
        JsonNode lease = api.post("lease/grant", "{'ttl_ms': 600000}").json().required("lease_id");

        try (Response stream = api.post("lease/keep-alive", "{'lease_ids': [" + lease + "]}")) {
            assertThat(stream.nextWith("").data().at("/results/0/ttl_ms").asString())
                    .isEqualTo("600000");
            assertThat(stream.body().lines()).containsOnly("");
        }
    }

    @Test
    void aDeadlineEndsAStream() throws Exception {
        try (Response stream = api.post("watch/watch?timeout_ms=100", watch())) {
            assertThat(String.join("\n", stream.body().lines().toList())).contains("DEADLINE_EXCEEDED");
        }
    }

    @Test
    void mistakesAreExplained() throws Exception {
        assertThat(api.post("kv/gte", "").error()).startsWith("404 ").contains("kv/get");
        assertThat(api.post("kv/get", "{}", "Content-Type", "text/plain").error())
                .startsWith("415 ");
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        new GZIPOutputStream(compressed).close();
        assertThat(api.post("kv/get", compressed.toByteArray(), "Content-Encoding", "gzip")
                        .error())
                .startsWith("400 INVALID_ARGUMENT the body is compressed");
        assertThat(api.post("kv/get?key=a", "").error()).startsWith("400 INVALID_ARGUMENT query parameter key");
        assertThat(api.post("kv/get?timeout_ms=5s", "").error()).startsWith("400 INVALID_ARGUMENT timeout_ms");
        assertThat(api.post("watch/watch", "").error()).startsWith("400 INVALID_ARGUMENT create");
        assertThat(api.post("watch/watch", watch(), "Last-Event-ID", "x").error())
                .startsWith("400 INVALID_ARGUMENT Last-Event-ID");
    }

    @Test
    void theLimitsOfGrpcApply() throws Exception {
        String largest = "v".repeat(1 << 20);

        assertThat(put(largest)).isNotEmpty();
        assertThat(api.post("kv/put", putRequest(largest + "v")).error()).startsWith("400 TOO_LARGE");
    }

    @Test
    void theOpenApiDocumentHasEveryMethodAndNoDanglingReference() throws Exception {
        JsonNode document = api.get("openapi.json").json();

        assertThat(ApiMethods.onClassPath().all())
                .hasSizeGreaterThan(50)
                .allSatisfy(method -> assertThat(document.get("paths").propertyNames())
                        .anyMatch(path -> path.endsWith("/" + method.path())));
        assertThat(document.findValuesAsString("$ref"))
                .isNotEmpty()
                .noneMatch(reference -> document.at(reference.substring(1)).isMissingNode());
        assertThat(document.at("/components/schemas/GetRequest/properties/namespace/description")
                        .asString())
                .contains("default");
    }

    /** Writes the test's key, and returns the revision. */
    private String put(String value) throws Exception {
        return api.post("kv/put", putRequest(value))
                .json()
                .at("/header/revision")
                .asString();
    }

    private String putRequest(String value) {
        return "{'put': {'key': '" + base64(name()) + "', 'value': '" + base64(value) + "'}}";
    }

    private String watch() {
        return "{'create': {'watchId': 1, 'keys': {'key': '" + base64(name()) + "'}}}";
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
