package dev.store.server.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.OneNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests invalid and unusual input to the Consul API, including input that Consul tolerates. */
class ConsulInputTest extends OneNode {
    private ConsulClient consul;
    private String key;

    @BeforeEach
    void connect() {
        consul = new ConsulClient(node().server().clientPort());
        key = "kv/" + name();
    }

    private String register(String form) {
        Response response = consul.put("agent/service/register", form);
        return response.status() + " " + response.body();
    }

    @Test
    void aCasWithAnEmptyIndexChangesNothing() {
        consul.put(key, "1");

        for (String forgotten : List.of("?cas=", "?cas", "?flags=")) {
            assertThat(consul.put(key + forgotten, "2").status()).isEqualTo(400);
        }
        assertThat(consul.delete(key + "?cas=").status()).isEqualTo(400);
        assertThat(consul.get(key + "?raw").body()).isEqualTo("1");
    }

    @Test
    void theLongestKeyMayBePercentEncoded() {
        String longest = "kv/" + "%C3%BC".repeat(2_041);

        assertThat(consul.put(longest + "?flags=1", "1").body()).isEqualTo("true");
        assertThat(consul.get(longest + "?raw").body()).isEqualTo("1");
        assertThat(consul.put(longest + "a", "1").body()).isEqualTo("Key name: 4083 bytes (expected: at most 4082)");
    }

    @Test
    void aTransactionShowsWhatItHasSetWithoutValues() {
        JsonNode done = consul.put("txn", "[{\"KV\":{\"Verb\":\"set\",\"Key\":\"" + name() + "\",\"Value\":\"MQ==\"}}]")
                .json();

        JsonNode entry = done.path("Results").path(0).path("KV");
        assertThat(entry.path("Value").isNull()).isTrue();
        assertThat(entry.path("ModifyIndex").asLong()).isPositive();
        assertThat(consul.put("txn", "null").json().path("Results")).isEmpty();
    }

    @Test
    void nullFieldsCountAsAbsent() {
        assertThat(register("{\"Name\":\"" + name()
                        + "\",\"ID\":null,\"Tags\":[null,\"a\"],\"Meta\":{\"b\":null},\"Port\":null,\"Check\":null,"
                        + "\"Checks\":null,\"Weights\":null,\"Connect\":null}"))
                .isEqualTo("200 ");
        assertThat(consul.get("agent/service/" + name()).json().path("Tags")).hasSize(1);
    }

    @Test
    void invalidInputGetsAOneLineErrorWithTheValue() {
        assertThat(register("[]")).isEqualTo("400 Request decode failed: [] (expected: object)");
        assertThat(register("{\"Name\":\"a\",\"Port\":\"80\"}"))
                .isEqualTo("400 Request decode failed: Port: \"80\" (expected: int)");
        assertThat(register("{\"Name\":\"a\",\"Port\":1.5}"))
                .isEqualTo("400 Request decode failed: Port: 1.5 (expected: int)");
        assertThat(register("{\"Name\":\"a\"")).startsWith("400 Request decode failed: Unexpected end-of-input");
        assertThat(register("[".repeat(5_000))).startsWith("400 Request decode failed: Document nesting depth");
        for (String form : List.of("{\"Name\":\"a\"", "[".repeat(5_000), "{\"a\":", "\u0000", "{\"a\":+1}", "'")) {
            assertThat(register(form)).startsWith("400").doesNotContain("`", "Source", "Exception");
        }
        for (String path :
                List.of("session/create", "catalog/register", "catalog/deregister", "agent/check/register")) {
            assertThat(consul.put(path, "[]").body()).as(path).contains("(expected: object)");
        }
    }

    @Test
    void anInvalidServiceNameHasNoInstances() {
        for (String service : List.of("my%20service", "a/b", "%C3%BC", "x".repeat(200))) {
            Response response = consul.get("health/service/" + service);

            assertThat(response.body()).as(service).isEqualTo("[]");
            // A blocking query must wait, or the client would poll in a tight loop.
            assertThat(consul.get("health/service/" + service + "?wait=20ms&index=" + response.index())
                            .index())
                    .isEqualTo(response.index());
            assertThat(consul.get("catalog/service/" + service).body()).isEqualTo("[]");
            assertThat(consul.get("health/checks/" + service).body()).isEqualTo("[]");
        }
    }
}
