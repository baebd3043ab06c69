package dev.store.server.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.server.consul.ConsulClient.Answer;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Keys and sessions by Consul's HTTP API. */
class ConsulKeysTest extends OneNode {
    private ConsulClient consul;
    private String key;

    @BeforeEach
    void connect() {
        consul = new ConsulClient(node().server().clientPort());
        key = "kv/" + name();
    }

    private String session(String body) {
        return consul.put("session/create", body).json().get("ID").asText();
    }

    private void put(String text, String value) {
        node().kv()
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8(text))
                                .setValue(ByteString.copyFromUtf8(value)))
                        .build());
    }

    /** What waits is seen by its watch. */
    private CompletableFuture<Answer> waiting(String path) {
        // The watch of an earlier query ends a moment after its answer.
        TestCluster.await("no watch", () -> node().server().replica().watchHub().size() == 0);
        CompletableFuture<Answer> answer = consul.later(path);
        TestCluster.await("a watch", () -> node().server().replica().watchHub().size() > 0);
        return answer;
    }

    @Test
    void aKeyIsTheOneThatClientsOfStoreSee() {
        assertThat(consul.put(key + "/a%20b,c%2Fd//e", "1").body()).isEqualTo("true");

        assertThat(node().kv()
                        .get(GetRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(name() + "/a b,c/d//e"))
                                .build())
                        .getEntry()
                        .getValue()
                        .toStringUtf8())
                .isEqualTo("1");
        JsonNode entry = consul.get(key + "/a%20b,c%2Fd//e").json().get(0);
        assertThat(entry.get("Key").asText()).isEqualTo(name() + "/a b,c/d//e");
        assertThat(entry.get("Value").asText()).isEqualTo("MQ==");
        assertThat(entry.get("Flags").asInt()).isZero();
        assertThat(entry.has("Session")).isFalse();
        assertThat(consul.get(key + "/a%20b,c%2Fd//e?raw").body()).isEqualTo("1");
    }

    @Test
    void whatIsNotThereIsAnEmptyAnswerWithAnIndex() {
        Answer answer = consul.get(key);

        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.body()).isEmpty();
        assertThat(answer.index()).isPositive();
    }

    @Test
    void flagsAreKeptAndShownToNobodyElse() {
        consul.put(key + "?flags=18446744073709551615", "1");

        assertThat(consul.get(key).json().get(0).get("Flags").asText()).isEqualTo("18446744073709551615");
        assertThat(consul.get(key + "?recurse").json()).hasSize(1);
        assertThat(consul.get(key + "?keys").json()).hasSize(1);

        consul.put(key, "2");
        assertThat(consul.get(key).json().get(0).get("Flags").asInt()).isZero();
    }

    @Test
    void keysAreListedUpToTheSeparator() {
        consul.put(key + "/a", "1");
        consul.put(key + "/b/c", "1");
        consul.put(key + "/b/d", "1");

        assertThat(consul.get(key + "/?keys&separator=/").body())
                .isEqualTo("[\"" + name() + "/a\",\"" + name() + "/b/\"]");
        assertThat(consul.get(key + "/?keys").json()).hasSize(3);
        assertThat(consul.get(key + "/?recurse").json()).hasSize(3);
        assertThat(consul.delete(key + "/b?recurse").body()).isEqualTo("true");
        assertThat(consul.get(key + "/?keys").json()).hasSize(1);
    }

    @Test
    void aPutOrDeletionMayDemandAnIndex() {
        assertThat(consul.put(key + "?cas=0", "1").body()).isEqualTo("true");
        assertThat(consul.put(key + "?cas=0", "2").body()).isEqualTo("false");
        long index = consul.get(key).json().get(0).get("ModifyIndex").asLong();
        assertThat(consul.put(key + "?cas=" + index, "3").body()).isEqualTo("true");
        assertThat(consul.delete(key + "?cas=" + index).body()).isEqualTo("false");
        assertThat(consul.get(key + "?raw").body()).isEqualTo("3");
    }

    @Test
    void aSessionHoldsAKeyUntilItGivesItBack() {
        String one = session("{\"Name\":\"one\",\"TTL\":\"30s\"}");
        String other = session("");

        assertThat(consul.put(key + "?acquire=" + one + "&flags=7", "1").body()).isEqualTo("true");
        assertThat(consul.put(key + "?acquire=" + other, "2").body()).isEqualTo("false");
        assertThat(consul.put(key + "?acquire=" + one, "3").body()).isEqualTo("true");
        JsonNode held = consul.get(key).json().get(0);
        assertThat(held.get("Session").asText()).isEqualTo(one);
        assertThat(held.get("LockIndex").asInt()).isEqualTo(1);

        assertThat(consul.put(key + "?release=" + other, "").body()).isEqualTo("false");
        assertThat(consul.put(key + "?release=" + one, "4").body()).isEqualTo("true");
        assertThat(consul.get(key).json().get(0).has("Session")).isFalse();
        assertThat(consul.put(key + "?acquire=" + other, "5").body()).isEqualTo("true");
        assertThat(consul.get(key).json().get(0).get("LockIndex").asInt()).isEqualTo(2);
    }

    @Test
    void aSessionThatEndsGivesBackItsKeysAndOthersWaitForItsDelay() {
        String one = session("{\"LockDelay\":\"60s\",\"TTL\":\"30s\"}");
        String hasty = session("{\"LockDelay\":\"1s\",\"TTL\":\"30s\"}");
        String other = session("{\"LockDelay\":\"0s\"}");
        consul.put(key + "?acquire=" + one, "1");
        consul.put(key + "-hasty?acquire=" + hasty, "1");
        long index = consul.get(key).index();

        CompletableFuture<Answer> released = waiting(key + "?index=" + index);
        assertThat(consul.put("session/destroy/" + one, "").body()).isEqualTo("true");
        consul.put("session/destroy/" + hasty, "");

        assertThat(released.join().json().get(0).has("Session")).isFalse();
        assertThat(released.join().index()).isGreaterThan(index);
        assertThat(consul.get(key).index()).isGreaterThan(index);
        assertThat(consul.put(key + "?acquire=" + other, "2").body()).isEqualTo("false");
        TestCluster.await(
                "the end of the delay",
                () -> consul.put(key + "-hasty?acquire=" + other, "2").body().equals("true"));
    }

    @Test
    void aSessionMayTakeItsKeysWithIt() {
        String one = session("{\"Behavior\":\"delete\",\"LockDelay\":\"0s\"}");
        consul.put(key + "?acquire=" + one + "&flags=3", "1");
        consul.put(key, "2");

        consul.put("session/destroy/" + one, "");

        assertThat(consul.get(key).status()).isEqualTo(404);
    }

    @Test
    void sessionsAreRenewedShownAndUnknownOnceTheyHaveEnded() {
        String one = session("{\"Name\":\"one\",\"Node\":\"here\",\"TTL\":\"15s\",\"LockDelay\":\"5s\"}");

        JsonNode renewed = consul.put("session/renew/" + one, "").json().get(0);
        assertThat(renewed.get("TTL").asText()).isEqualTo("15s");
        assertThat(renewed.get("LockDelay").asLong()).isEqualTo(5_000_000_000L);
        assertThat(renewed.get("Behavior").asText()).isEqualTo("release");
        assertThat(consul.get("session/info/" + one).json().get(0).get("Name").asText())
                .isEqualTo("one");
        assertThat(consul.get("session/node/here").json()).hasSize(1);
        assertThat(consul.get("session/list").body()).contains(one);

        consul.put("session/destroy/" + one, "");

        assertThat(consul.put("session/renew/" + one, "").status()).isEqualTo(404);
        assertThat(consul.get("session/info/" + one).body()).isEqualTo("[]");
        assertThat(consul.put(key + "?acquire=" + one, "").body()).startsWith("invalid session");
    }

    @Test
    void whoWaitsIsAnsweredByAChangeOfThisPrefixOnly() {
        consul.put(key + "/a", "1");
        Answer first = consul.get(key + "/?recurse");
        CompletableFuture<Answer> waits = waiting(key + "/?recurse&index=" + first.index());

        put(name() + "0", "beside");
        put(name() + "/b", "within");

        Answer second = waits.join();
        assertThat(second.json()).hasSize(2);
        assertThat(second.index()).isGreaterThan(first.index());

        CompletableFuture<Answer> deletion = waiting(key + "/?recurse&index=" + second.index());
        node().kv()
                .delete(DeleteRequest.newBuilder()
                        .setDelete(Delete.newBuilder()
                                .setKeys(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8(name() + "/a"))))
                        .build());
        assertThat(deletion.join().json()).hasSize(1);
        assertThat(deletion.join().index()).isGreaterThan(second.index());
    }

    @Test
    void theIndexStandsWhileNothingOfThePrefixChanges() {
        long none = consul.get(key + "?recurse").index();
        put(name() + "-beside", "1");
        assertThat(consul.get(key + "/?recurse").index()).isPositive();
        put(name() + "-beside", "2");
        consul.put(key + "/a", "1");
        consul.put(key + "/b", "1");
        long before = consul.get(key + "/?recurse").index();
        put(name() + "-beside", "3");
        assertThat(consul.get(key + "/?recurse").index()).isEqualTo(before).isGreaterThan(none);

        consul.delete(key + "/a");
        long after = consul.get(key + "/?recurse").index();
        put(name() + "-beside", "4");

        assertThat(after).isGreaterThan(before);
        assertThat(consul.get(key + "/?recurse").index()).isEqualTo(after);
        assertThat(consul.get(key + "/?recurse&wait=20ms&index=" + after).index())
                .isEqualTo(after);
    }

    @Test
    void aTransactionIsDoneAsAWholeOrNotAtAll() {
        String set = "{\"KV\":{\"Verb\":\"set\",\"Key\":\"" + name() + "/a\",\"Value\":\"MQ==\",\"Flags\":5}}";
        String get = "{\"KV\":{\"Verb\":\"get\",\"Key\":\"" + name() + "/a\",\"Value\":null}}";
        String missing = "{\"KV\":{\"Verb\":\"get\",\"Key\":\"" + name() + "/none\"}}";

        Answer refused = consul.put("txn", "[" + set + "," + missing + "]");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.json().get("Errors").get(0).get("OpIndex").asInt()).isEqualTo(1);
        assertThat(consul.get(key + "/a").status()).isEqualTo(404);

        JsonNode done = consul.put("txn", "[" + set + "," + get + "]").json();
        assertThat(done.get("Errors").isNull()).isTrue();
        assertThat(done.get("Results").get(1).get("KV").get("Value").asText()).isEqualTo("MQ==");
        assertThat(done.get("Results").get(0).get("KV").get("ModifyIndex"))
                .isEqualTo(consul.get(key + "/a").json().get(0).get("ModifyIndex"));
    }
}
