package dev.store.server.consul.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.raft.Replica;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.read.Reads;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests keys, sessions and transactions through Consul's HTTP API. */
class ConsulKeysTest extends OneNode {
    private ConsulClient consul;
    private String key;

    @BeforeEach
    void connect() {
        consul = new ConsulClient(node().server().clientPort());
        key = "kv/" + name();
    }

    private String session(String body) {
        return consul.put("session/create", body).json().get("ID").asString();
    }

    private void put(String text, String value) {
        node().kv()
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8(text))
                                .setValue(ByteString.copyFromUtf8(value)))
                        .build());
    }

    /** Starts a blocking query, and returns once its watch is open. */
    private CompletableFuture<Response> startBlockingQuery(String path) {
        // The watch of an earlier query is closed shortly after its response.
        TestCluster.await(
                "all watches are closed",
                () -> node().server().replica().watchHub().size() == 0);
        CompletableFuture<Response> response = consul.getAsync(path);
        TestCluster.await(
                "the query's watch is open",
                () -> node().server().replica().watchHub().size() > 0);
        return response;
    }

    @Test
    void aConsulKeyIsTheSameKeyForStoreClients() {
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
        assertThat(entry.get("Key").asString()).isEqualTo(name() + "/a b,c/d//e");
        assertThat(entry.get("Value").asString()).isEqualTo("MQ==");
        assertThat(entry.get("Flags").asInt()).isZero();
        assertThat(entry.has("Session")).isFalse();
        assertThat(consul.get(key + "/a%20b,c%2Fd//e?raw").body()).isEqualTo("1");
    }

    @Test
    void aMissingKeyGetsAnEmptyResponseWithAnIndex() {
        Response response = consul.get(key);

        assertThat(response.status()).isEqualTo(404);
        assertThat(response.body()).isEmpty();
        assertThat(response.index()).isPositive();
    }

    @Test
    void theFlagsOfAKeyThatAnotherInterfaceHasDeletedAreRemoved() {
        consul.put(key + "/live?flags=7", "1");
        List<ByteString> deleted = IntStream.range(0, 40)
                .mapToObj(i -> ByteString.copyFromUtf8(name() + "/" + i + "x".repeat(i == 0 ? 3_900 : 0)))
                .toList();
        for (ByteString gone : deleted) {
            consul.put("kv/" + gone.toStringUtf8() + "?flags=7", "1");
            node().kv()
                    .delete(DeleteRequest.newBuilder()
                            .setDelete(Delete.newBuilder().setKeys(CompanionKeys.only(gone)))
                            .build());
        }
        assertThat(deleted).allMatch(this::hasFlags);

        Replica replica = node().server().replica();
        try (ReadPool pool = new ReadPool(1, 16)) {
            new OrphanedFlags(replica, new Reads(replica, pool, Duration.ofMinutes(1)))
                    .sweep()
                    .join();
        }

        assertThat(deleted).noneMatch(this::hasFlags);
        assertThat(consul.get(key + "/live").json().get(0).get("Flags").asInt()).isEqualTo(7);
    }

    private boolean hasFlags(ByteString of) {
        return node().kv()
                .get(GetRequest.newBuilder().setKey(CompanionKeys.meta(of)).build())
                .hasEntry();
    }

    @Test
    void flagsAreStoredAndTheirCompanionKeyIsHidden() {
        consul.put(key + "?flags=18446744073709551615", "1");

        assertThat(consul.get(key).json().get(0).get("Flags").asString()).isEqualTo("18446744073709551615");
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
    void aPutOrDeletionCanCheckAndSetByIndex() {
        assertThat(consul.put(key + "?cas=0", "1").body()).isEqualTo("true");
        assertThat(consul.put(key + "?cas=0", "2").body()).isEqualTo("false");
        long index = consul.get(key).json().get(0).get("ModifyIndex").asLong();
        assertThat(consul.put(key + "?cas=" + index, "3").body()).isEqualTo("true");
        assertThat(consul.delete(key + "?cas=" + index).body()).isEqualTo("false");
        assertThat(consul.get(key + "?raw").body()).isEqualTo("3");
    }

    @Test
    void aSessionHoldsAKeyUntilItReleasesIt() {
        String one = session("{\"Name\":\"one\",\"TTL\":\"30s\"}");
        String other = session("");

        assertThat(consul.put(key + "?acquire=" + one + "&flags=7", "1").body()).isEqualTo("true");
        assertThat(consul.put(key + "?acquire=" + other, "2").body()).isEqualTo("false");
        assertThat(consul.put(key + "?acquire=" + one, "3").body()).isEqualTo("true");
        JsonNode held = consul.get(key).json().get(0);
        assertThat(held.get("Session").asString()).isEqualTo(one);
        assertThat(held.get("LockIndex").asInt()).isEqualTo(1);

        assertThat(consul.put(key + "?release=" + other, "").body()).isEqualTo("false");
        assertThat(consul.put(key + "?release=" + one, "4").body()).isEqualTo("true");
        assertThat(consul.get(key).json().get(0).has("Session")).isFalse();
        assertThat(consul.put(key + "?acquire=" + other, "5").body()).isEqualTo("true");
        assertThat(consul.get(key).json().get(0).get("LockIndex").asInt()).isEqualTo(2);
    }

    @Test
    void anInvalidatedSessionReleasesItsKeysAndStartsTheLockDelay() {
        String one = session("{\"LockDelay\":\"60s\",\"TTL\":\"30s\"}");
        String hasty = session("{\"LockDelay\":\"1s\",\"TTL\":\"30s\"}");
        String other = session("{\"LockDelay\":\"0s\"}");
        consul.put(key + "?acquire=" + one, "1");
        consul.put(key + "-hasty?acquire=" + hasty, "1");
        long index = consul.get(key).index();

        CompletableFuture<Response> released = startBlockingQuery(key + "?index=" + index);
        assertThat(consul.put("session/destroy/" + one, "").body()).isEqualTo("true");
        consul.put("session/destroy/" + hasty, "");

        assertThat(released.join().json().get(0).has("Session")).isFalse();
        assertThat(released.join().index()).isGreaterThan(index);
        assertThat(consul.get(key).index()).isGreaterThan(index);
        assertThat(consul.put(key + "?acquire=" + other, "2").body()).isEqualTo("false");
        TestCluster.await(
                "the lock delay expires",
                () -> consul.put(key + "-hasty?acquire=" + other, "2").body().equals("true"));
    }

    @Test
    void aSessionWithBehaviorDeleteDeletesItsKeys() {
        String one = session("{\"Behavior\":\"delete\",\"LockDelay\":\"0s\"}");
        consul.put(key + "?acquire=" + one + "&flags=3", "1");
        consul.put(key, "2");

        consul.put("session/destroy/" + one, "");

        assertThat(consul.get(key).status()).isEqualTo(404);
    }

    @Test
    void sessionsAreRenewedListedAndUnknownOnceDestroyed() {
        String one = session("{\"Name\":\"one\",\"Node\":\"here\",\"TTL\":\"15s\",\"LockDelay\":\"5s\"}");

        JsonNode renewed = consul.put("session/renew/" + one, "").json().get(0);
        assertThat(renewed.get("TTL").asString()).isEqualTo("15s");
        assertThat(renewed.get("LockDelay").asLong()).isEqualTo(5_000_000_000L);
        assertThat(renewed.get("Behavior").asString()).isEqualTo("release");
        assertThat(consul.get("session/info/" + one).json().get(0).get("Name").asString())
                .isEqualTo("one");
        assertThat(consul.get("session/node/here").json()).hasSize(1);
        assertThat(consul.get("session/list").body()).contains(one);

        consul.put("session/destroy/" + one, "");

        assertThat(consul.put("session/renew/" + one, "").status()).isEqualTo(404);
        assertThat(consul.get("session/info/" + one).body()).isEqualTo("[]");
        assertThat(consul.put(key + "?acquire=" + one, "").body()).startsWith("invalid session");
    }

    @Test
    void aBlockingQueryWakesOnlyOnAChangeOfItsPrefix() {
        consul.put(key + "/a", "1");
        Response first = consul.get(key + "/?recurse");
        CompletableFuture<Response> waits = startBlockingQuery(key + "/?recurse&index=" + first.index());

        put(name() + "0", "beside");
        put(name() + "/b", "within");

        Response second = waits.join();
        assertThat(second.json()).hasSize(2);
        assertThat(second.index()).isGreaterThan(first.index());

        CompletableFuture<Response> deletion = startBlockingQuery(key + "/?recurse&index=" + second.index());
        node().kv()
                .delete(DeleteRequest.newBuilder()
                        .setDelete(Delete.newBuilder()
                                .setKeys(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8(name() + "/a"))))
                        .build());
        assertThat(deletion.join().json()).hasSize(1);
        assertThat(deletion.join().index()).isGreaterThan(second.index());
    }

    @Test
    void aBlockingQueryOnAllKeysWakesOnEitherSideOfTheSessions() {
        for (String changed : List.of("-" + name(), "z" + name())) {
            put(changed, "1");
            long index = consul.get("kv/?keys").index();
            put(changed, "2");
            assertThat(consul.get("kv/?keys&index=" + index).index()).isGreaterThan(index);
        }
    }

    @Test
    void theIndexStaysTheSameWhileThePrefixIsUnchanged() {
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
    void aWriteThatChangesNothingKeepsTheIndex() {
        for (String query : List.of("", "?flags=7", "?acquire=" + session(""))) {
            for (String value : List.of("small", "large".repeat(2_000))) {
                consul.put(key + query, value);
                long index = consul.get(key).index();

                assertThat(consul.put(key + query, value).body()).isEqualTo("true");

                assertThat(consul.get(key).index()).isEqualTo(index);
            }
        }
    }

    @Test
    void aTransactionReplacesATreeAndReadsItsOwnWrites() {
        consul.put(key + "/kept?flags=3", "1");
        consul.put(key + "/old", "1");

        JsonNode results = txn(List.of(
                        op("delete-tree", "/"), op("set", "/kept"), op("set", "/new"), op("get-tree", "/")))
                .json()
                .get("Results");

        assertThat(results.findValuesAsString("Key"))
                .map(found -> found.substring(name().length()))
                .containsExactly("/kept", "/new", "/kept", "/new");
        assertThat(consul.get(key + "/?recurse").json())
                .containsExactly(results.get(2).get("KV"), results.get(3).get("KV"));
    }

    @Test
    void aTransactionLocks128Keys() {
        String lock = ",\"Flags\":1,\"Session\":\"" + session("") + "\"}}";
        List<String> ops = IntStream.range(0, 128)
                .mapToObj(i -> op("lock", "/" + i).replace("}}", lock))
                .toList();

        assertThat(txn(ops).json().get("Results")).hasSize(128);
        assertThat(txn(ops.stream().map(op -> op.replace("\"lock", "\"unlock")).toList())
                        .json()
                        .get("Results"))
                .hasSize(128);
    }

    @Test
    void aLockWithoutASessionIsAnErrorOfItsOperation() {
        Response refused = txn(List.of(op("lock", ""), op("get", "")));

        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.json().findValuesAsString("What"))
                .containsExactly("missing session", "key \"" + name() + "\" doesn't exist");
    }

    @Test
    void aTransactionReadsButDoesNotChangeTheCatalog() {
        String node = "{\"Node\":{\"Verb\":\"get\",\"Node\":{\"Node\":\"" + name() + "\"}}}";
        assertThat(txn(List.of(op("set", ""), node)).status()).isEqualTo(409);
        assertThat(consul.get(key).status()).isEqualTo(404);

        consul.put("catalog/register", "{\"Node\":\"" + name() + "\",\"Address\":\"127.0.0.9\"}");

        assertThat(txn(List.of(op("set", ""), node))
                        .json()
                        .at("/Results/1/Node/Address")
                        .asString())
                .isEqualTo("127.0.0.9");
        assertThat(txn(List.of(node.replace("get", "delete"))).body()).startsWith("Node.Verb");
    }

    @Test
    void getTreeReturnsTheWholeTreeOrAnError() {
        String value = "x".repeat(500_000);
        IntStream.range(0, 3).forEach(i -> consul.put(key + "/" + i, value));
        assertThat(txn(List.of(op("get-tree", "/"))).json().get("Results")).hasSize(3);

        IntStream.range(3, 9).forEach(i -> consul.put(key + "/" + i, value));
        assertThat(txn(List.of(op("get-tree", "/"))).status()).isEqualTo(413);
    }

    @Test
    void aRequestForAnotherClusterIsRefused() {
        for (String parameter : List.of("partition", "peer")) {
            Response refused = consul.put(key + "?" + parameter + "=other", "1");

            assertThat(refused.status()).isIn(400, 500);
            assertThat(refused.body()).contains(parameter);
        }
        assertThat(txn(List.of(op("set", "").replace("}}", ",\"Namespace\":\"other\"}}")))
                        .body())
                .startsWith("Namespace");
        assertThat(consul.put(key + "?datacenter=staging", "1").body()).startsWith("No path to datacenter");
        assertThat(consul.put(key + "?ns=", "1").body()).startsWith("ns: empty");
        assertThat(consul.put(key + "?dc=staging", "1").body()).startsWith("No path to datacenter");
        assertThat(consul.get(key + "?dc=dc1&partition=default").status()).isEqualTo(404);
    }

    @Test
    void statusRoutesShowTheClusterAndOtherRoutesSayThatTheyAreNotOffered() {
        assertThat(consul.get("agent/self").json().at("/Stats/raft/state").asString())
                .isEqualTo("Leader");
        assertThat(consul.get("operator/raft/configuration").json().at("/Servers/0/Address"))
                .isEqualTo(consul.get("status/leader").json());
        long start = System.nanoTime();
        assertThat(consul.get("event/list?index=1&wait=50ms").body()).isEqualTo("[]");
        assertThat(System.nanoTime() - start).isGreaterThan(50_000_000);
        for (String path : List.of("snapshot", "agent/metrics", "operator/keyring", "acl/token/self")) {
            assertThat(consul.get(path).status()).isEqualTo(404);
            assertThat(consul.get(path).body()).startsWith("Store does not offer \"/v1/" + path);
        }
    }

    private String op(String verb, String rest) {
        return "{\"KV\":{\"Verb\":\"" + verb + "\",\"Key\":\"" + name() + rest + "\"}}";
    }

    private Response txn(List<String> ops) {
        return consul.put("txn", "[" + String.join(",", ops) + "]");
    }

    @Test
    void aTransactionIsAtomic() {
        String set = "{\"KV\":{\"Verb\":\"set\",\"Key\":\"" + name() + "/a\",\"Value\":\"MQ==\",\"Flags\":5}}";
        String get = "{\"KV\":{\"Verb\":\"get\",\"Key\":\"" + name() + "/a\",\"Value\":null}}";
        String missing = "{\"KV\":{\"Verb\":\"get\",\"Key\":\"" + name() + "/none\"}}";

        Response refused = consul.put("txn", "[" + set + "," + missing + "]");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.json().get("Errors").get(0).get("OpIndex").asInt()).isEqualTo(1);
        assertThat(consul.get(key + "/a").status()).isEqualTo(404);

        JsonNode done = consul.put("txn", "[" + set + "," + get + "]").json();
        assertThat(done.get("Errors").isNull()).isTrue();
        assertThat(done.get("Results").get(1).get("KV").get("Value").asString()).isEqualTo("MQ==");
        assertThat(done.get("Results").get(0).get("KV").get("ModifyIndex"))
                .isEqualTo(consul.get(key + "/a").json().get(0).get("ModifyIndex"));
    }
}
