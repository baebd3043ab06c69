package dev.store.server.consul.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Replica;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.SessionId;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.read.Reads;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Tests the life cycle of Consul sessions, through a Raft follower. */
@Timeout(120)
class ConsulSessionsTest {
    @RegisterExtension
    static final SharedCluster CLUSTER = SharedCluster.of(3);

    private TestCluster cluster;
    private ConsulClient consul;
    private String name;
    private String key;

    @BeforeEach
    void connect(TestInfo test) {
        cluster = CLUSTER.get();
        consul = new ConsulClient(cluster.follower().server().clientPort());
        name = test.getTestMethod().orElseThrow().getName();
        key = "kv/" + name;
    }

    @Test
    void aSessionLastsTwiceItsTtl() {
        SessionId id = id(session("{'TTL':'90s','LockDelay':'90s'}"));

        assertThat(ttlMs(id.lease())).isEqualTo(180_000);
        assertThat(ttlMs(id.delayLease())).isEqualTo(240_000);
        assertThat(info(id.text()).path("TTL").asString()).isEqualTo("90s");
    }

    @Test
    void aMemberRenewsOnlyTheSessionsWithoutATtl() {
        SessionId permanent = id(session(""));
        SessionId timed = id(session("{'TTL':'24h'}"));
        SessionId forged = new SessionId(permanent.lease(), timed.lease());
        store(forged.key(), "{}", forged.lease());
        Replica follower = cluster.follower().server().replica();
        Duration timeout = Duration.ofMinutes(1);
        follower.fresh(ReadOptions.getDefaultInstance(), timeout).join();

        try (ReadPool pool = new ReadPool(1, 16)) {
            new PermanentSessions(follower, new Reads(follower, pool, timeout))
                    .renew()
                    .join();
        }

        Replica leader = cluster.leader().server().replica();
        assertThat(List.of(permanent.lease(), permanent.delayLease(), timed.lease(), timed.delayLease()))
                .map(lease -> leader.lease(lease).orElseThrow().keptAlive())
                .containsExactly(true, true, false, false);
    }

    @Test
    void aTtlBelowTheMinimumGetsTheErrorThatPatroniRecognizes() {
        Response refused = put("session/create", "{'TTL':'1s'}");

        assertThat(refused.status()).isEqualTo(500);
        assertThat(refused.body()).isEqualTo("Invalid Session TTL '1000000000', must be between [10s=24h0m0s]");
    }

    @Test
    void unknownAndCriticalChecksAreRefused() {
        register("critical");

        assertThat(put("session/create", "{'NodeChecks':['none']}"))
                .extracting(Response::status, Response::body)
                .containsExactly(500, "Missing check 'none' registration");
        assertThat(put("session/create", "{'ServiceChecks':[{'ID':'service:NAME'}]}")
                        .body())
                .endsWith("is in critical state");
        assertThat(info(session("{'NodeChecks':[]}")).path("NodeChecks")).hasToString("[]");
    }

    @Test
    void aFailedCheckInvalidatesItsSessionAndStartsTheLockDelay() {
        register("passing");
        String session = session("{'Checks':['service:NAME'],'LockDelay':'60s'}");
        put(key + "?acquire=" + session, "");
        put("agent/check/warn/service:" + name, "");
        assertThat(consul.get(key).body()).contains(session);

        put("agent/check/fail/service:" + name, "");
        put("agent/check/pass/service:" + name, "");

        assertThat(info(session)).isEmpty();
        assertThat(consul.get(key).body()).doesNotContain(session);
        assertThat(put(key + "?acquire=" + session(""), "").body()).isEqualTo("false");
        assertThat(cluster.leader().server().replica().lease(id(session).delayLease()))
                .isEmpty();
    }

    @Test
    void aNewLeaderInvalidatesASessionWhoseServiceIsDeregisteredElsewhere() {
        register("passing");
        String session = session("{'Checks':['service:NAME'],'Behavior':'delete'}");
        put(key + "?acquire=" + session, "");
        cluster.handLeadershipTo(cluster.follower());
        cluster.awaitReady();

        var _ = cluster.leader()
                .discovery()
                .deregister(DeregisterRequest.newBuilder()
                        .setRef(InstanceRef.newBuilder()
                                .setService(name)
                                .setNode("127.0.0.1")
                                .setId(name))
                        .build());

        TestCluster.await("the key is deleted", () -> consul.get(key).status() == 404);
        assertThat(info(session)).isEmpty();
    }

    @Test
    void invalidatingASessionRaisesTheIndexOfItsKeys() {
        String session = session("{'LockDelay':'1ms'}");
        put(key + "?acquire=" + session, "");
        long held = consul.get(key).index();
        put(key + "-other", "");

        put("session/destroy/" + session, "");

        Response released = consul.get(key + "?index=" + held);
        assertThat(released.json().get(0).path("ModifyIndex").asLong())
                .isEqualTo(released.index())
                .isGreaterThan(held);
        long start = System.nanoTime();
        assertThat(consul.get(key + "?wait=50ms&index=" + released.index()).index())
                .isEqualTo(released.index());
        assertThat(System.nanoTime() - start).isGreaterThan(50_000_000);
        assertThat(put(key + "?cas=" + held, "stale").body()).isEqualTo("false");
        assertThat(put(key + "?cas=" + released.index(), "fresh").body()).isEqualTo("true");
        assertThat(put(key + "?acquire=" + session(""), "").body()).isEqualTo("true");
    }

    @Test
    void deletingAKeyDoesNotCancelItsLockDelay() {
        String session = session("{'LockDelay':'60s'}");
        for (String rest : List.of("/single", "/tree/a", "/txn/a", "/held/a")) {
            put(key + rest + "?acquire=" + session, "");
        }
        consul.delete(key + "/held/?recurse");
        put("session/destroy/" + session, "");

        consul.delete(key + "/single");
        consul.delete(key + "/tree/?recurse");
        put("txn", "[{'KV':{'Verb':'delete-tree','Key':'NAME/txn/'}},{'KV':{'Verb':'delete','Key':'NAME/txn/a'}}]");

        assertThat(consul.get(key + "/?keys").status()).isEqualTo(404);
        String next = session("");
        assertThat(List.of("/single", "/tree/a", "/txn/a", "/held/a"))
                .map(rest -> put(key + rest + "?acquire=" + next, "").body())
                .containsExactly("false", "false", "false", "true");
    }

    @Test
    void aSessionAndALockOfAnEarlierVersionKeepWorking() {
        SessionId id = SessionId.random();
        grant(id.lease());
        grant(id.delayLease());
        store(
                id.key(),
                "{'Name':'old','Node':'host','LockDelay':0,'Behavior':'release','TTLMillis':90000,'Checks':['gone']}",
                id.lease());
        ByteString lock = ByteString.copyFromUtf8(name);
        store(lock, "v", 0);
        store(CompanionKeys.meta(lock), "7 3", 0);
        store(CompanionKeys.holder(lock), id.text(), id.lease());
        register("passing");

        JsonNode renewed = put("session/renew/" + id.text(), "").json().get(0);

        assertThat(renewed.path("TTL").asString()).isEqualTo("1m30s");
        assertThat(renewed.path("NodeChecks")).hasToString("[\"gone\"]");
        assertThat(consul.get(key).body()).contains("\"Flags\":7", "\"LockIndex\":3", id.text());
        assertThat(put(key + "?release=" + id.text(), "").body()).isEqualTo("true");
        assertThat(put("session/destroy/" + id.text(), "").body()).isEqualTo("true");
        assertThat(info(id.text())).isEmpty();
    }

    @Test
    void aForgedSessionKeyRevokesNoLeaseThatHoldsOtherKeys() {
        SessionId id = SessionId.random();
        grant(id.lease());
        grant(id.delayLease());
        store(ByteString.copyFromUtf8(name), "v", id.delayLease());
        store(id.watchedKey(), "{'Node':'host','Checks':['none']}", id.lease());

        register("passing");

        TestCluster.await(
                "the session is invalidated",
                () -> cluster.leader().server().replica().lease(id.lease()).isEmpty());
        assertThat(consul.get(key + "?raw").body()).isEqualTo("v");
    }

    private Response put(String path, String body) {
        return consul.put(path, body.replace('\'', '"').replace("NAME", name));
    }

    private void register(String status) {
        assertThat(put("agent/service/register", "{'Name':'NAME','Check':{'TTL':'1h','Status':'" + status + "'}}")
                        .status())
                .isEqualTo(200);
    }

    private String session(String body) {
        return put("session/create", body).json().get("ID").asString();
    }

    private JsonNode info(String session) {
        return consul.get("session/info/" + session).json().path(0);
    }

    private static SessionId id(String session) {
        return Objects.requireNonNull(SessionId.parse(session));
    }

    private long ttlMs(long id) {
        return cluster.leader().server().replica().lease(id).orElseThrow().ttlMs();
    }

    private void grant(long lease) {
        var _ = cluster.leader()
                .leases()
                .grant(LeaseGrantRequest.newBuilder()
                        .setLeaseId(lease)
                        .setTtlMs(600_000)
                        .build());
    }

    private void store(ByteString stored, String value, long lease) {
        Put put = Put.newBuilder()
                .setKey(stored)
                .setValue(ByteString.copyFromUtf8(value.replace('\'', '"')))
                .setLeaseId(lease)
                .build();
        var _ = cluster.leader().kv().put(PutRequest.newBuilder().setPut(put).build());
    }
}
