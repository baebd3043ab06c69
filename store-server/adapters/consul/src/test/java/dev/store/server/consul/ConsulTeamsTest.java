package dev.store.server.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.server.consul.protocol.PercentDecoder;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.RawHttp;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests tenant isolation. With the minimal permissions that docs/reference/consul.md lists, a caller can do its
 * whole job on every member, and cannot affect another team.
 */
@Timeout(120)
@Tag("slow")
class ConsulTeamsTest {
    private static final AccessAction READ = AccessAction.ACCESS_ACTION_READ;
    private static final AccessAction WRITE = AccessAction.ACCESS_ACTION_WRITE;
    private static final AccessKind KEYS = AccessKind.ACCESS_KIND_KEYS;
    private static final AccessKind SERVICES = AccessKind.ACCESS_KIND_SERVICES;

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static TestAccessControl permissions;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(directory, 3, Map.of());
        // The tests restart another member.
        permissions = TestAccessControl.enforce(cluster.node(0))
                .role("sessions", grant(KEYS, prefix(".consul/session/"), READ, WRITE))
                .role(
                        "a",
                        grant(KEYS, prefix("a/"), READ, WRITE),
                        grant(KEYS, prefix("both/"), READ, WRITE),
                        grant(SERVICES, prefix("a-"), READ, WRITE))
                .role(
                        "b",
                        grant(KEYS, prefix("b/"), READ, WRITE),
                        grant(KEYS, prefix("both/"), READ, WRITE),
                        grant(SERVICES, prefix("b-"), READ, WRITE))
                .role("exact", grant(KEYS, exact("a/db"), READ, WRITE))
                .role("blind", grant(KEYS, prefix("a/"), WRITE), grant(SERVICES, exact("a-blind"), WRITE))
                .token("a", "a", "sessions")
                .token("b", "b", "sessions")
                .token("exact", "exact", "sessions")
                .token("blind", "blind", "sessions");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aServiceThatMayOnlyWriteItselfDoesItsJobAtEveryMemberAlsoAfterARestart() throws IOException {
        register(as("blind", 2), "a-blind", "blind-1");
        cluster.node(2).stop();
        cluster.restart(cluster.node(2));
        cluster.awaitReady();

        for (int member : List.of(2, 1, 0)) {
            ConsulClient service = as("blind", member);
            ok(service.put("agent/check/pass/service:blind-1", ""));
            ok(service.put("agent/service/maintenance/blind-1?enable=true", ""));
            ok(service.put("agent/check/register", "{\"Name\":\"disk\",\"ServiceID\":\"blind-1\",\"TTL\":\"60s\"}"));
            ok(service.put("agent/check/fail/disk", ""));
            ok(service.put("agent/check/deregister/disk", ""));
            assertThat(ok(service.get("agent/services")).body()).doesNotContain("a-blind");
            assertThat(service.get("agent/service/blind-1").status()).isEqualTo(403);
        }
        ok(as("blind", 1).put("agent/service/deregister/blind-1", ""));
        assertThat(as("blind", 0).put("agent/service/deregister/blind-1", "").status())
                .isEqualTo(404);
    }

    @Test
    void teamsWithTheSameIdOnOneHostEachFindTheirOwnInstance() {
        register(as("a", 0), "a-api", "api-1");
        register(as("b", 0), "b-api", "api-1");

        for (int member = 0; member < 3; member++) {
            ConsulClient a = as("a", member);
            assertThat(ok(a.get("agent/service/api-1")).body()).contains("a-api");
            assertThat(ok(a.get("agent/services")).body()).contains("a-api").doesNotContain("b-api");
            assertThat(ok(a.get("agent/checks")).body()).contains("a-api").doesNotContain("b-api");
        }
        ok(as("a", 1).put("catalog/deregister", "{\"Node\":\"127.0.0.1\",\"ServiceID\":\"api-1\"}"));
        assertThat(as("a", 2).get("agent/service/api-1").status()).isEqualTo(404);
        assertThat(ok(as("b", 2).get("agent/service/api-1")).body()).contains("b-api");
    }

    @Test
    void aTeamCannotChangeANodeOrWatchAnotherTeamThroughAnAlias() {
        ConsulClient a = as("a", 0);
        String node = "{\"Node\":\"rack\",\"Address\":\"10.0.0.7\"";
        ok(as("b", 0).put("catalog/register", node + ",\"Service\":{\"Service\":\"b-db\"}}"));
        // Without the permission for nodes, the check applies to the team's own service only.
        ok(a.put("catalog/register", node + ",\"Service\":{\"Service\":\"a-db\"},\"Check\":{\"Name\":\"down\"}}"));
        assertThat(a.get("health/service/a-db?passing").json()).isEmpty();

        List<Response> refused = List.of(
                a.put("catalog/register", node + ",\"Check\":{\"Name\":\"down\"}}"),
                a.put("agent/maintenance?enable=true", ""),
                a.put("agent/check/register", "{\"Name\":\"down\",\"TTL\":\"1h\"}"),
                a.put(
                        "agent/service/register",
                        "{\"Name\":\"a-alias\",\"Check\":{\"AliasNode\":\"rack\",\"AliasService\":\"b-db\"}}"));

        assertThat(refused).extracting(Response::status).containsOnly(403);
        ok(a.put(
                "agent/service/register",
                "{\"Name\":\"a-alias\",\"Check\":{\"AliasNode\":\"rack\",\"AliasService\":\"a-db\"}}"));
        ok(a.put("catalog/deregister", "{\"Node\":\"rack\"}"));
        assertThat(as("b", 1).get("health/service/b-db?passing").json()).hasSize(1);
    }

    @Test
    void errorsNameNoServiceOfAnotherTeam() {
        register(as("a", 0), "a-secret", "app-8080");

        for (String path : List.of("agent/service/app-8080", "agent/health/service/id/app-8080")) {
            Response anonymous = new ConsulClient(cluster.node(0).server().clientPort()).get(path);
            Response other = as("b", 0).get(path);
            assertThat(List.of(anonymous.status(), other.status())).containsExactly(403, 404);
            assertThat(anonymous.body() + other.body()).doesNotContain("a-secret");
        }
        assertThat(as("b", 0).put("agent/check/fail/service:app-8080", "").status())
                .isEqualTo(404);
        assertThat(as("b", 0).get("catalog/services").body()).contains("read of services with any name");
    }

    @Test
    void aGrantOnOneKeyCoversItsFlagsItsLockAndBlockingQueries() {
        // This key sorts between a/db and its companion keys.
        String neighbour = "[{\"KV\":{\"Verb\":\"VERB\",\"Key\":\"a/db\\u0000a\"}}]";
        ok(as("root", 0).put("txn", neighbour.replace("VERB", "set")));
        for (int member = 0; member < 3; member++) {
            ConsulClient exact = as("exact", member);
            String session = ok(exact.put("session/create", "{\"LockDelay\":\"1ms\"}"))
                    .json()
                    .path("ID")
                    .asString();
            isTrue(exact.put("kv/a/db", "1"));
            isTrue(exact.put("kv/a/db?flags=7&acquire=" + session, "2"));
            Response held = ok(exact.get("kv/a/db"));
            assertThat(held.body()).contains("\"Flags\":7", session);

            CompletableFuture<Response> waiting = exact.getAsync("kv/a/db?index=" + held.index());
            isTrue(exact.put("session/destroy/" + session, ""));
            assertThat(ok(waiting.join()).body()).doesNotContain(session);
            ok(exact.put("txn", "[{\"KV\":{\"Verb\":\"get\",\"Key\":\"a/db\"}}]"));
            isTrue(exact.delete("kv/a/db"));
            assertThat(exact.get("kv/a/db").status()).isEqualTo(404);
            assertThat(exact.put("txn", neighbour.replace("VERB", "get")).status())
                    .isEqualTo(403);
        }
        ok(as("root", 0).put("txn", neighbour.replace("VERB", "get")));
    }

    @Test
    void aCallerThatMayOnlyWritePutsAndKeepsTheLockButLearnsNothing() {
        ConsulClient a = as("a", 0);
        String session = session(a);
        isTrue(a.put("kv/a/locked?acquire=" + session, "1"));

        for (int member = 0; member < 3; member++) {
            ConsulClient blind = as("blind", member);
            isTrue(blind.put("kv/a/plain", "1"));
            isTrue(blind.put("kv/a/plain?flags=3", "2"));
            isTrue(blind.put("kv/a/locked", "2"));
            assertThat(ok(blind.put("txn", "[{\"KV\":{\"Verb\":\"set\",\"Key\":\"a/locked\"}}]"))
                            .body())
                    .doesNotContain(session);
            assertThat(blind.put("txn", "[{\"KV\":{\"Verb\":\"get\",\"Key\":\"a/locked\"}}]")
                            .status())
                    .isEqualTo(403);
            assertThat(blind.get("kv/a/plain").status()).isEqualTo(403);
            isTrue(blind.delete("kv/a/plain"));
        }
        assertThat(a.get("kv/a/locked").body()).contains(session, "\"LockIndex\":0");
    }

    @Test
    void anotherTeamNeitherSeesNorUsesASession() {
        ConsulClient a = as("a", 0);
        String standby = session(a);
        String holder = session(a);
        isTrue(a.put("kv/both/lock?acquire=" + holder, ""));

        for (int member = 0; member < 3; member++) {
            ConsulClient b = as("b", member);
            String own = session(b);
            assertThat(ok(b.get("session/list")).body()).contains(own, holder).doesNotContain(standby);
            assertThat(ok(b.get("session/info/" + standby)).json()).isEmpty();
            assertThat(b.put("kv/both/lock?acquire=" + own, "").body()).isEqualTo("false");
            for (String session : List.of(standby, holder)) {
                for (String path :
                        List.of("session/renew/", "session/destroy/", "kv/b/lock?acquire=", "kv/both/lock?release=")) {
                    assertThat(b.put(path + session, "").status()).as(path).isEqualTo(403);
                }
            }
            ok(as("a", member).put("session/renew/" + standby, ""));
        }
        assertThat(ok(as("root", 1).get("session/list")).body()).contains(standby);
        isTrue(a.put("kv/a/next?acquire=" + standby, ""));
        isTrue(a.put("session/destroy/" + standby, ""));
        isTrue(as("root", 1).put("session/destroy/" + holder, ""));
    }

    @Test
    void atTheQuotaASessionIsDestroyedWithItsLockDelayAndAFailedOneLeavesNoLease() {
        ConsulClient root = as("root", 0);
        String session =
                ok(root.put("session/create?ns=full", "")).json().path("ID").asString();
        isTrue(root.put("kv/lock?ns=full&acquire=" + session, ""));
        limit(Quota.newBuilder().setLeases(3));
        assertThat(root.put("session/create?ns=full", "").status()).isEqualTo(429);
        assertThat(cluster.node(0).server().replica().leases())
                .filteredOn(lease -> lease.namespace().equals("full"))
                .hasSize(2);
        limit(Quota.newBuilder().setLeases(1).setChangesPerSecond(1));

        isTrue(root.put("session/destroy/" + session + "?ns=full", ""));
        limit(Quota.newBuilder());
        String next =
                ok(root.put("session/create?ns=full", "")).json().path("ID").asString();
        assertThat(root.put("kv/lock?ns=full&acquire=" + next, "").body()).isEqualTo("false");
    }

    @Test
    void requestsThatCanNameNothingGetConsulsEmptyResponses() {
        ConsulClient a = as("a", 0);

        assertThat(ok(a.get("health/service/no%20name")).json()).isEmpty();
        assertThat(ok(a.get("session/info/malformed")).json()).isEmpty();
        ok(a.put("session/destroy/malformed", ""));
        ok(a.put("txn", "[]"));
    }

    @Test
    void aKeyThatIsNotUtf8IsRefused() throws IOException {
        ConsulClient root = as("root", 0);

        assertThat(root.put("kv/a%FFb", "1").status()).isEqualTo(400);
        assertThat(root.get("kv/a%C3?recurse").status()).isEqualTo(400);
        assertThat(root.put("txn", "[{\"KV\":{\"Verb\":\"set\",\"Key\":\"a\\ud800\"}}]")
                        .status())
                .isEqualTo(400);
        isTrue(root.put("kv/a%EF%BF%BDb", "1"));

        // Bytes that the client did not escape.
        assertThatThrownBy(() -> PercentDecoder.path("aÿb")).hasMessageContaining("UTF-8");
        assertThat(new RawHttp(cluster.node(0)).send("PUT", "/v1/kv/grün", "root", "1"))
                .contains(" 200 ");
        ok(root.get("kv/gr%C3%BCn"));
    }

    private static void limit(Quota.Builder quota) {
        var _ = QuotasGrpc.newBlockingStub(permissions.as("root"))
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace("full")
                        .setQuota(quota)
                        .build());
    }

    private static ConsulClient as(String token, int member) {
        return new ConsulClient(cluster.node(member).server().clientPort(), TestAccessControl.secret(token));
    }

    private static void register(ConsulClient by, String service, String id) {
        ok(by.put(
                "agent/service/register",
                "{\"Name\":\"" + service + "\",\"ID\":\"" + id + "\",\"Port\":80,\"Check\":{\"TTL\":\"60s\"}}"));
    }

    private static String session(ConsulClient by) {
        return ok(by.put("session/create", "{\"TTL\":\"120s\"}"))
                .json()
                .path("ID")
                .asString();
    }

    private static Response ok(Response response) {
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response;
    }

    private static void isTrue(Response response) {
        assertThat(response.body()).isEqualTo("true");
    }

    private static KeySelector prefix(String prefix) {
        return KeySelector.newBuilder()
                .setPrefix(ByteString.copyFromUtf8(prefix))
                .build();
    }

    private static KeySelector exact(String name) {
        return KeySelector.newBuilder().setKey(ByteString.copyFromUtf8(name)).build();
    }

    private static Grant grant(AccessKind kind, KeySelector names, AccessAction... actions) {
        return Grant.newBuilder()
                .setKind(kind)
                .addAllActions(List.of(actions))
                .setNames(names)
                .build();
    }
}
