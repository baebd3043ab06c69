package dev.store.compat.differential.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.store.compat.differential.Comparison;
import dev.store.compat.differential.FuzzSettings;
import dev.store.compat.differential.consul.KeyMirror.Side;
import dev.store.harness.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/** Compares keys, transactions, sessions and status routes with a real Consul. */
@Timeout(900)
class KeysAndSessionsIT {
    private static final String SOME_UUID = "11111111-2222-3333-4444-555555555555";

    private static ConsulPair pair;
    private Comparison comparison;
    private KeyMirror both;

    @BeforeAll
    static void start() {
        pair = ConsulPair.start(Map.of());
    }

    @AfterAll
    static void stop() {
        pair.close();
    }

    @BeforeEach
    void begin(TestInfo test) {
        comparison = Comparison.of("consul");
        both = new KeyMirror(
                pair, comparison, test.getTestMethod().orElseThrow().getName() + "-");
    }

    @AfterEach
    void report() {
        comparison.close();
    }

    @Test
    void randomSequences() {
        for (int sequence = 0; sequence < FuzzSettings.count(3, 40); sequence++) {
            new RandomKeyRequests(
                            new KeyMirror(pair, comparison, "random" + sequence + "/"), FuzzSettings.seed() + sequence)
                    .run(80);
        }
    }

    @Test
    void parametersOfKeys() {
        for (String key : List.of("~a/1", "~a/2/x", "~sp%20ace", "~gr%C3%BCn", "~a%2Fb", "~plus+")) {
            both.put("kv/" + key + "?flags=18446744073709551615", key);
        }
        for (String query : List.of(
                "~a/1?raw",
                "~a/?recurse&raw",
                "~?keys&seperator=/",
                "~?keys&seperator=2&separator=/",
                "~?keys&recurse",
                "~none?keys",
                "~none?raw",
                "",
                "~a/1?stale",
                "~a/1?stale&consistent",
                "~a/1?cached&consistent",
                "~a/1?max_stale=5s",
                "~a/1?max_stale=5s&consistent",
                "~a/1?max_stale=x",
                "~a/1?wait=x",
                "~a/1?index=x",
                "~a/1?dc=dc1",
                "~a/1?dc=dc2",
                "~a/1?near=_agent&filter=x&pretty")) {
            both.get("kv/" + query);
        }
        for (String query : List.of(
                "?recurse",
                "~a/1?cas=1&acquire=x",
                "~a/1?acquire=x&release=x",
                "~a/1?acquire=",
                "~a/1?release=",
                "~a/1?acquire=x",
                "~a/1?acquire=" + SOME_UUID,
                "~a/1?release=x",
                "~a/1?dc=dc2",
                "~new?cas=9")) {
            both.put("kv/" + query, "changed");
        }
        for (String query :
                List.of("", "?keys", "~a/?recurse&cas=1", "~a/1?cas=0", "~none?cas=5", "~a/?keys", "~a/1?dc=dc2")) {
            both.same("DELETE", "kv/" + query, "");
        }
        for (String method : List.of("POST", "OPTIONS")) {
            both.same(method, "kv/~a/1", "");
            both.same(
                    method + ": Allow",
                    side -> side.send(method, "kv/~a/1", "").headers().firstValue("Allow"));
        }
        both.sameKeys("the refused writes");
        for (int bytes : List.of(512 * 1024, 512 * 1024, 512 * 1024 + 1)) {
            both.put("kv/~large", "x".repeat(bytes));
            both.sameKeys("a put of " + bytes + " bytes");
        }
    }

    @Test
    void transactions() {
        both.put("kv/~t/old", "1");
        both.put("kv/~t/kept?flags=3", "1");
        for (String ops : List.of(
                "[]",
                "null",
                "{}",
                "[" + op("delete-tree", "~t/") + "," + op("set", "~t/kept") + "," + op("set", "~t/new") + ","
                        + op("get-tree", "~t/") + "]",
                "[" + op("lock", "~l") + "," + op("get", "~l") + "]",
                "[" + op("set", "~u") + "," + op("nonsense", "~u") + "," + op("get", "~none") + "]",
                "[" + op("get", "~none") + "," + op("set", "") + "]",
                "[" + op("delete", "~none") + "]",
                "[{'kv':{'verb':'set','key':'~bytes','value':[1,255]}}]",
                "[{'KV':{'Verb':'set','Key':'~bad','Value':'!'}}]",
                "[{'KV':{'Verb':'set','Key':'~bad','Flags':-1}}]",
                many(64, "{'KV':{'Verb':'set','Key':'~many/N','Flags':1}}"),
                many(64, "{'KV':{'Verb':'lock','Key':'~many/N','Session':'" + both.session("") + "'}}"),
                many(129, op("get", "~many/0")))) {
            both.put("txn", ops);
            both.sameKeys(ops);
        }
        for (String query : List.of("stale", "stale&consistent", "dc=dc2")) {
            both.put("txn?" + query, "[" + op("get", "~t/new") + "]");
        }
    }

    @Test
    void transactionsReadTheCatalog() {
        both.put(
                "catalog/register",
                "{'Node':'~n','ID':'" + SOME_UUID + "','Address':'127.0.0.9','Service':{'Service':'~s','Tags':['t']},"
                        + "'Checks':[{'CheckID':'own','Name':'o','Status':'passing'},{'CheckID':'c','Name':'c','ServiceID':'~s'}]}");
        for (String op : List.of(
                "'Node':{'Verb':'get','Node':{'Node':'~n'}}",
                "'Node':{'Verb':'get','Node':{'ID':'" + SOME_UUID + "'}}",
                "'Node':{'Verb':'get','Node':{'Node':'none'}}",
                "'Service':{'Verb':'get','Node':'~n','Service':{'ID':'~s'}}",
                "'Service':{'Verb':'get','Node':'~n','Service':{'ID':'none'}}",
                "'Check':{'Verb':'get','Check':{'Node':'~n','CheckID':'own'}}",
                "'Check':{'Verb':'get','Check':{'Node':'~n','CheckID':'c'}}",
                "'Check':{'Verb':'get','Check':{'Node':'~n','CheckID':'none'}}")) {
            both.same("DELETE", "kv/~k", "");
            both.put("txn", "[" + op("set", "~k") + ",{" + op + "}]");
            both.sameKeys(op);
        }
    }

    @Test
    void sessionsAreInvalidatedWithTheirNodeAndItsChecks() {
        String node = "{'Node':'~n','Address':'127.0.0.9','Check':{'CheckID':'alive','Status':'STATUS'}}";
        both.put("catalog/register", node.replace("STATUS", "passing"));
        String withCheck = both.session("{'Node':'~n','NodeChecks':['alive']}");
        String withoutChecks = both.session("{'Node':'~n','Checks':[]}");
        both.put("catalog/register", node.replace("STATUS", "critical"));
        both.get("session/info/" + withCheck);
        both.get("session/node/~N");
        both.put("catalog/deregister", "{'Node':'~n','CheckID':'alive'}");
        both.get("session/info/" + withoutChecks);
        String serf = node.replace("alive", "serfHealth");
        both.put("catalog/register", serf.replace("STATUS", "passing"));
        String withDefaults = both.session("{'Node':'~n'}");
        both.put("catalog/register", serf.replace("STATUS", "critical"));
        both.get("session/info/" + withDefaults);
        both.put("catalog/deregister", "{'Node':'~n'}");
        both.get("session/info/" + withoutChecks);

        both.put("agent/check/register", "{'Name':'~disk','TTL':'1h','Status':'passing'}");
        String ofAgent = both.session("{'Checks':['serfHealth','~disk']}");
        both.put("agent/maintenance?enable=true", "");
        both.put("agent/maintenance?enable=false", "");
        both.put("agent/check/register", "{'Name':'~other','TTL':'1h'}");
        both.get("session/info/" + ofAgent);
        both.put("agent/check/fail/~disk", "");
        both.get("session/info/" + ofAgent);
    }

    @Test
    void fieldsOfSessions() {
        for (String body : List.of(
                "",
                "{}",
                "[]",
                "{'Name':'n','TTL':'90s','LockDelay':'90s','Behavior':'delete'}",
                "{'ttl':'0s','lockdelay':5}",
                "{'TTL':'1.5m','LockDelay':1500000}",
                "{'LockDelay':'1ms','Unknown':1}",
                "{'LockDelay':'500ns'}",
                "{'LockDelay':'soon'}",
                "{'TTL':'9s'}",
                "{'TTL':'25h'}",
                "{'TTL':'soon'}",
                "{'TTL':10}",
                "{'Behavior':'keep'}",
                "{'Name':1}",
                "{'NodeChecks':[]}",
                "{'Checks':[]}",
                "{'Checks':null}",
                "{'NodeChecks':null}",
                "{'Checks':['serfHealth']}",
                "{'ServiceChecks':[]}",
                "{'Checks':[],'NodeChecks':['none']}",
                "{'Checks':['none']}",
                "{'NodeChecks':['none']}",
                "{'ServiceChecks':[{'ID':'none'}]}",
                "{'Checks':[1]}",
                "{'Node':'127.0.0.1'}")) {
            String session = both.session(body);
            if (!session.isEmpty()) {
                both.get("session/info/" + session);
                both.put("session/renew/" + session, "");
                both.put("session/destroy/" + session, "");
            }
        }
        for (String id : List.of("", SOME_UUID)) {
            both.get("session/info/" + id);
            both.put("session/renew/" + id, "");
            both.put("session/destroy/" + id, "");
        }
        both.get("session/node/none");
        both.get("session/create");
    }

    @Test
    void sessionsAreInvalidatedWithTheirChecks() {
        List<String> endings = List.of(
                "agent/check/fail/service:~w", "agent/check/deregister/service:~w", "agent/service/deregister/~w");
        List<String> fields = List.of(
                "'Checks':['service:~w']", "'NodeChecks':['service:~w']", "'ServiceChecks':[{'ID':'service:~w'}]");
        for (int i = 0; i < endings.size(); i++) {
            both.put("agent/service/register", "{'Name':'~w','Check':{'TTL':'1h'}}");
            both.put("agent/check/fail/service:~w", "");
            both.session("{" + fields.get(i) + "}");
            both.put("agent/check/warn/service:~w", "");
            String session = both.session("{'LockDelay':'60s'," + fields.get(i) + "}");
            both.put("kv/~" + i + "?acquire=" + session, "");
            both.put("agent/check/pass/service:~w", "");
            both.put("agent/service/register", "{'Name':'~w','Tags':['again'],'Check':{'TTL':'1h'}}");
            both.get("session/info/" + session);
            both.sameKeys("the check has passed");

            both.put(endings.get(i), "");

            both.get("session/info/" + session);
            both.sameKeys(endings.get(i));
            both.put("kv/~" + i + "?acquire=" + both.session(""), "");
        }
    }

    @Test
    void invalidatingASessionChangesItsKeysAndStartsTheLockDelay() {
        String next = both.session("");
        String holder = both.session("{'LockDelay':'60s'}");
        for (String key : List.of("~cas", "~deleted", "~tree/a", "~early", "~earlyTree/a")) {
            both.put("kv/" + key + "?acquire=" + holder, "");
        }
        both.same("DELETE", "kv/~early", "");
        both.same("DELETE", "kv/~earlyTree/?recurse", "");
        both.sameKeys("the locks were acquired");
        both.put("session/destroy/" + holder, "");
        both.put("kv/~cas?cas=@I(~cas)", "by the former holder");
        both.sameKeys("the session was destroyed");
        both.same("a blocking query", side -> waits(side, "kv/~cas?index=@I(~cas)"));
        both.same("a blocking query with the old index", side -> waits(side, "kv/~cas?index=@O(~cas)"));
        both.put("kv/~cas?cas=@I(~cas)", "with the new index");
        both.same("DELETE", "kv/~deleted", "");
        both.same("DELETE", "kv/~tree/?recurse", "");
        for (String key : List.of("~cas", "~deleted", "~tree/a", "~early", "~earlyTree/a")) {
            both.put("kv/" + key + "?acquire=" + next, "");
        }
    }

    @Test
    void blockingQueries() {
        String session = both.session("{'LockDelay':'0s'}");
        for (String write : List.of(
                "PUT kv/~k",
                "PUT kv/~k?flags=1",
                "PUT kv/~k?acquire=" + session,
                "PUT session/destroy/" + session,
                "DELETE kv/~k")) {
            both.same("queries across " + write, side -> {
                List<CompletableFuture<String>> queries = List.of("kv/~k?", "kv/~?recurse&", "kv/~?keys&").stream()
                        .map(path -> wakes(side, side.resolve(path)))
                        .toList();
                side.send(write.split(" ", 2)[0], write.split(" ", 2)[1], "v");
                return queries.stream().map(CompletableFuture::join).toList();
            });
        }
        both.same("events", side -> waits(side, "event/list?index=1"));
        both.same("events with another index", side -> waits(side, "event/list?index=7"));
    }

    @Test
    void statusRoutes() {
        for (String path : List.of(
                "event/list", "event/list?name=x", "catalog/datacenters?dc=dc2", "status/leader?dc=dc2", "none-such")) {
            both.get(path);
        }
        both.put("catalog/register", "{'Node':'far','Address':'127.0.0.5','Datacenter':'dc2'}");
        both.same(
                "the leader is the only peer",
                side -> side.http()
                        .get("status/peers")
                        .json()
                        .getAsJsonArray()
                        .asList()
                        .equals(List.of(side.http().get("status/leader").json())));
        both.same("the Raft configuration", side -> {
            JsonObject server = side.http()
                    .get("operator/raft/configuration")
                    .json()
                    .getAsJsonObject()
                    .getAsJsonArray("Servers")
                    .get(0)
                    .getAsJsonObject();
            return List.of(
                    new TreeSet<>(server.keySet()),
                    server.get("Leader"),
                    server.get("Voter"),
                    server.get("Address")
                            .equals(side.http().get("status/leader").json()));
        });
        both.same("the statistics of the agent", side -> {
            JsonObject stats =
                    side.http().get("agent/self").json().getAsJsonObject().getAsJsonObject("Stats");
            return List.of(
                    stats.getAsJsonObject("consul").get("leader"),
                    stats.getAsJsonObject("raft").get("state"),
                    stats.getAsJsonObject("raft").get("num_peers"));
        });
    }

    @Test
    void listedDifferences() {
        both.differs("kv-number-status", "PUT", "kv/~a?cas=x", "");
        both.differs("kv-number-status", "PUT", "kv/~a?flags=", "");
        both.differs("kv-path-cleaning", "PUT", "kv/~a//b", "");
        both.differs("kv-key-names", "PUT", "kv/~" + "k".repeat(4_100), "");
        both.differs("kv-key-names", "PUT", "kv/~%FF", "");
        both.differs("kv-key-names", "PUT", "kv/.consul/session/x", "");
        both.differs("namespaces", "GET", "kv/~a?ns=team", "");
        both.differs("txn-newer", "PUT", "txn", many(128, "{'KV':{'Verb':'set','Key':'~many/N','Flags':1}}"));
        both.differs("txn-newer", "PUT", "txn", "[" + op("get-or-empty", "~none") + "]");
        both.differs("txn-catalog", "PUT", "txn", "[{'Node':{'Verb':'delete','Node':{'Node':'none'}}}]");
        both.put("kv/~again", "");
        both.differs("txn-create-index", "delete and set", side -> {
            JsonElement before = createIndex(side, "kv/~again");
            side.send("PUT", "txn", "[" + op("delete", "~again") + "," + op("set", "~again") + "]");
            return before.equals(createIndex(side, "kv/~again"));
        });
        both.differs(
                "session-node",
                "a session of an unknown node",
                side -> side.send("PUT", "session/create", "{'Node':'unknown'}").status());
        both.differs("session-malformed-id", "GET", "session/info/malformed", "");
        both.differs("lenient-input", "GET", "kv/~again?index=-1", "");
        both.differs(
                "lenient-input",
                "an empty LockDelay",
                side -> side.send("PUT", "session/create", "{'LockDelay':''}").status());
        both.differs(
                "lenient-input",
                "get-tree of all keys",
                side -> side.send("PUT", "txn", "[" + op("get-tree", "") + "]").status());
        for (String path : List.of(
                "agent/metrics", "operator/autopilot/configuration", "coordinate/nodes", "query", "acl/tokens")) {
            both.differs(
                    "routes-not-offered", path, side -> side.http().get(path).status());
        }
    }

    @Test
    @Tag("long")
    void aSessionLastsTwiceItsTtlAndThenItsLockDelayRuns() {
        String next = both.session("");
        both.same("the life cycle of a session with a TTL of 10 s and a lock delay of 10 s", side -> {
            String id = side.send("PUT", "session/create", "{'TTL':'10s','LockDelay':'10s'}")
                    .json()
                    .getAsJsonObject()
                    .get("ID")
                    .getAsString();
            side.send("PUT", "kv/~k?acquire=" + id, "");
            long renewed = System.nanoTime();
            side.send("PUT", "session/renew/" + id, "");
            Await.until(
                    Await.TIMEOUT,
                    "the release",
                    () -> !side.send("GET", "kv/~k", "").body().contains(id));
            long released = tensOfSecondsSince(renewed);
            Await.until(Await.TIMEOUT, "the end of the lock delay", () -> {
                // Renewing an expired session must not extend its lock delay.
                side.send("PUT", "session/renew/" + id, "");
                return side.send("PUT", "kv/~k?acquire=" + next, "").json().getAsBoolean();
            });
            return List.of(released, tensOfSecondsSince(renewed));
        });
    }

    @Test
    @Tag("long")
    void aSessionIsInvalidatedWhenItsTtlCheckExpires() {
        both.same("the life cycle of a session whose check has a TTL of 10 s", side -> {
            long registered = System.nanoTime();
            side.send("PUT", "agent/service/register", "{'Name':'~w','Check':{'TTL':'10s','Status':'passing'}}");
            String id = side.send("PUT", "session/create", "{'Checks':['service:~w']}")
                    .json()
                    .getAsJsonObject()
                    .get("ID")
                    .getAsString();
            Await.until(
                    Await.TIMEOUT,
                    "the invalidation of the session",
                    () -> !side.http().get("session/info/" + id).body().contains(id));
            return tensOfSecondsSince(registered);
        });
    }

    private static long tensOfSecondsSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos).plusMillis(500).toSeconds() / 10;
    }

    /** Whether a blocking query returns the client's index, and only after its timeout. */
    private static boolean waits(Side side, String path) {
        long start = System.nanoTime();
        ConsulResponse response = side.send("GET", path + "&wait=200ms", "");
        return System.nanoTime() - start >= Duration.ofMillis(200).toNanos()
                && side.resolve(path).endsWith("=" + response.index());
    }

    private static CompletableFuture<String> wakes(Side side, String path) {
        long index = side.http().get(path).index();
        return side.http()
                .getAsync(path + "wait=2m&index=" + index)
                .thenApply(response -> "index rose: " + (response.index() > index) + ", " + side.comparable(response));
    }

    private static JsonElement createIndex(Side side, String path) {
        return side.send("GET", path, "")
                .json()
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .get("CreateIndex");
    }

    private static String op(String verb, String key) {
        return "{'KV':{'Verb':'" + verb + "','Key':'" + key + "'}}";
    }

    private static String many(int count, String op) {
        return IntStream.range(0, count)
                .mapToObj(i -> op.replace("/N", "/" + i))
                .collect(Collectors.joining(",", "[", "]"));
    }
}
