package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/**
 * Tests that programs with exactly the permissions in docs/reference/access-control.md can do their whole job on every
 * member. They continue after each member has restarted, without registering again, and no member counts a denial.
 */
@Timeout(300)
@Tag("slow")
class LeastPermissionTest {
    private static final AccessAction READ = AccessAction.ACCESS_ACTION_READ;
    private static final AccessAction WRITE = AccessAction.ACCESS_ACTION_WRITE;
    private static final String INSTANCE = "service: 'web' node: 'n' id: '1'";
    private static final String ENTRY = "key {group: 'app' name: 'db'}";
    private static final String LOCK = "name: 'job' owner: 'a' lease_id: 13";
    private static final String EUREKA = "/eureka/apps/SHOP";

    @TempDir
    Path directory;

    private String lockToken = "";
    private int round;

    @Test
    void everyJobWorksAtEveryMemberBeforeAndAfterARestart() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, Map.of("dns.listen", TestCluster.OWN_PORT))) {
            TestAccessControl permissions = TestAccessControl.enforce(cluster.leader());
            grantPermissions(permissions);
            var methods = ServedMethods.of(permissions.as("root"));
            List<MemberClient> members = cluster.nodes().stream()
                    .map(node -> new MemberClient(node, methods))
                    .toList();

            start(members.get(0));
            workAtEach(members);
            for (TestCluster.Node node : cluster.nodes()) {
                node.stop();
                cluster.restart(node);
                cluster.awaitReady();
            }
            workAtEach(members);
            finish(members.get(2));
        }
    }

    private static void grantPermissions(TestAccessControl permissions) {
        AccessKind services = AccessKind.ACCESS_KIND_SERVICES;
        AccessKind configuration = AccessKind.ACCESS_KIND_CONFIGURATION;
        Map<String, List<Grant>> roles = Map.of(
                "keys", List.of(grant(AccessKind.ACCESS_KIND_KEYS, "app/*", READ, WRITE)),
                "instance", List.of(grant(services, "web", WRITE)),
                "caller", List.of(grant(services, "web", READ)),
                "balancer", List.of(grant(services, "web", READ), grant(configuration, "store.traffic/web", READ)),
                "publisher", List.of(grant(configuration, "app/db", WRITE)),
                "subscriber", List.of(grant(configuration, "app/db", READ)),
                "locker", List.of(grant(AccessKind.ACCESS_KIND_LOCKS, "job", WRITE)),
                "eureka-instance", List.of(grant(services, "shop", WRITE)),
                "eureka-caller", List.of(grant(services, "*", READ)),
                "spring",
                        List.of(
                                grant(configuration, "spring/shop*", READ),
                                grant(configuration, "spring/application*", READ)));
        roles.forEach((name, grants) ->
                permissions.role(name, grants.toArray(Grant[]::new)).token(name, name));
        permissions.user("anonymous:dns", "caller");
    }

    /** @param names one name, or a prefix followed by an asterisk */
    private static Grant grant(AccessKind kind, String names, AccessAction... actions) {
        ByteString name = ByteString.copyFromUtf8(names.replace("*", ""));
        KeySelector.Builder selector = names.endsWith("*")
                ? KeySelector.newBuilder().setPrefix(name)
                : KeySelector.newBuilder().setKey(name);
        return Grant.newBuilder()
                .setKind(kind)
                .setNames(selector)
                .addAllActions(List.of(actions))
                .build();
    }

    /** Creates what the programs hold for the whole test. */
    private void start(MemberClient member) {
        member.grpc("keys", "v1.Lease/Grant", "lease_id: 11 ttl_ms: 600000");
        member.grpc("keys", "LeaseGrant", "ID: 12 TTL: 600");
        member.grpc("locker", "v1.Lease/Grant", "lease_id: 13 ttl_ms: 600000");
        lockToken = field("token", member.grpc("locker", "Locks/Lock", LOCK));
        member.grpc(
                "instance",
                "Discovery/Register",
                "instance {" + INSTANCE
                        + " address: '192.0.2.1' ports {number: 80} ttl_ms: 600000 checks {name: 'up' reported {} initial: HEALTH_STATUS_PASSING}}");
        assertThat(member.http("eureka-instance", "POST", EUREKA, """
                {"instance":{"instanceId":"1","hostName":"h","app":"SHOP","ipAddr":"192.0.2.2",
                "leaseInfo":{"durationInSecs":600},"dataCenterInfo":{"name":"MyOwn"}}}""")).startsWith("204");
        member.grpc(
                "root",
                "Config/Publish",
                "drafts {key {group: 'store.traffic' name: 'web'} type: CONFIG_TYPE_YAML content: 'timeout: 1s'}");
        member.grpc(
                "root",
                "Config/Publish",
                "drafts {key {group: 'spring' name: 'shop.yml'} type: CONFIG_TYPE_YAML content: 'color: green'}");
    }

    private void workAtEach(List<MemberClient> members) throws IOException {
        for (MemberClient member : members) {
            round++;
            keys(member);
            etcd(member);
            services(member);
            configuration(member);
            member.grpc("locker", "Locks/RenewLock", LOCK + " " + lockToken);
            member.grpc("locker", "Locks/Proclaim", "name: 'job' value: 'leader' " + lockToken);
            eureka(member);
            assertThat(member.http("spring", "GET", "/spring/shop/default", ""))
                    .startsWith("200")
                    .contains("green");
            assertThat(member.dns("web.service.store.", Type.A)).contains("192.0.2.1");
            assertThat(member.dns("_web._tcp.service.store.", Type.SRV)).contains("192.0.2.1");
            assertNoDenials(member);
        }
    }

    private static void keys(MemberClient member) {
        member.grpc("keys", "v1.KV/Put", "put {key: 'app/a' value: 'one' lease_id: 11 return_previous: true}");
        member.grpc("keys", "v1.KV/Get", "key: 'app/a'", "one");
        member.grpc("keys", "v1.KV/Range", "range {keys {prefix: 'app/'}}", "one");
        member.grpc("keys", "v1.KV/StreamRange", "range {keys {prefix: 'app/'}}", "one");
        member.grpc(
                "keys",
                "v1.KV/Txn",
                "txn {compares {keys {key: 'app/a'} value: 'one'} then {put {key: 'app/a' value: 'two' lease_id: 11}}}",
                "succeeded");
        member.grpc("keys", "v1.Watch/Watch", "create {keys {prefix: 'app/'} snapshot: true}", "snapshot_entries");
        member.grpc("keys", "v1.Watch/Watch", "create {keys {prefix: 'app/'} start_revision: 1 previous: true}", "two");
        member.grpc("keys", "v1.Lease/KeepAlive", "lease_ids: 11", "ttl_ms");
        member.grpc("keys", "v1.Lease/TimeToLive", "lease_id: 11 keys: true", "app/a");
        member.grpc("keys", "v1.Lease/PreviewRevoke", "lease_id: 11", "app/a");
        member.grpc("keys", "v1.Lease/List", "", "lease_id: 11");
        member.grpc("keys", "v1.KV/Delete", "delete {keys {key: 'app/a'} return_previous: true}", "two");
    }

    private static void etcd(MemberClient member) {
        member.grpc("keys", "pb.Cluster/MemberList", "");
        member.grpc("keys", "pb.KV/Put", "key: 'app/e' value: 'one' lease: 12");
        member.grpc("keys", "pb.KV/Range", "key: 'app/' range_end: 'app0'", "one");
        member.grpc("keys", "pb.KV/RangeStream", "key: 'app/' range_end: 'app0'", "one");
        member.grpc(
                "keys",
                "pb.KV/Txn",
                "compare {key: 'app/e' target: VALUE value: 'one'} success {request_range {key: 'app/e'}}",
                "one");
        member.grpc("keys", "pb.Watch/Watch", "create_request {key: 'app/e' start_revision: 1 prev_kv: true}", "one");
        member.grpc("keys", "LeaseKeepAlive", "ID: 12", "TTL");
        member.grpc("keys", "LeaseTimeToLive", "ID: 12 keys: true", "app/e");
        assertThat(member.http("keys", "POST", "/v3/kv/range", "{\"key\":\"YXBwL2U=\"}"))
                .startsWith("200")
                .contains("b25l");
        member.grpc("keys", "pb.KV/DeleteRange", "key: 'app/e' prev_kv: true", "one");
        String key = field("key", member.grpc("keys", "pb.Lock/Lock", "name: 'app/lock' lease: 12"));
        member.grpc("keys", "pb.Lock/Unlock", key);
        String elected = member.grpc("keys", "Election/Campaign", "name: 'app/vote' lease: 12 value: 'me'");
        String leader = elected.substring(elected.indexOf("leader {"));
        member.grpc("keys", "Election/Proclaim", leader + " value: 'still me'");
        member.grpc("keys", "Election/Leader", "name: 'app/vote'", "still me");
        member.grpc("keys", "Election/Observe", "name: 'app/vote'", "still me");
        member.grpc("keys", "Election/Resign", leader);
    }

    private static void services(MemberClient member) {
        member.grpc("caller", "Discovery/Resolve", "service: 'web' read {}", "192.0.2.1");
        member.grpc("instance", "Discovery/Heartbeat", "refs {" + INSTANCE + "}", "ALIVE");
        member.grpc("instance", "Discovery/HeartbeatStream", "refs {" + INSTANCE + "}", "ALIVE");
        member.grpc(
                "instance",
                "Discovery/UpdateCheck",
                "ref {" + INSTANCE + "} check: 'up' status: HEALTH_STATUS_PASSING");
        member.grpc("instance", "Discovery/UpdateInstance", "ref {" + INSTANCE + "} weight: 7");
        member.grpc("caller", "Discovery/WatchServices", "service: 'web'", "192.0.2.1");
        member.grpc("balancer", "Traffic/Watch", "services: 'web'", "timeout_ms");
        assertThat(member.http("caller", "GET", "/autoscaling?service=web", "")).contains("\"available\":");
        assertThat(member.http("caller", "GET", "/sd/prometheus?service=web", ""))
                .contains("192.0.2.1");

        String xds = "node {id: 'app' user_agent_name: 'gRPC Go'} type_url: 'type.googleapis.com/envoy.config.%s' ";
        for (String type : List.of("listener.v3.Listener", "route.v3.RouteConfiguration", "cluster.v3.Cluster")) {
            member.grpc("caller", "/StreamAggregatedResources", xds.formatted(type) + "resource_names: 'web'", "web");
        }
        String endpoints = xds.formatted("endpoint.v3.ClusterLoadAssignment");
        member.grpc("caller", "/StreamAggregatedResources", endpoints + "resource_names: 'web'", "192.0.2.1");
        member.grpc("caller", "/DeltaAggregatedResources", endpoints + "resource_names_subscribe: 'web'", "192.0.2.1");
    }

    private void configuration(MemberClient member) {
        String content = "round " + round;
        String draft = "{" + ENTRY + " content: '%s'}";
        String version =
                field("version", member.grpc("publisher", "Config/Publish", "drafts " + draft.formatted(content)));
        member.grpc("publisher", "Config/StartGray", "draft " + draft.formatted("canary") + " rule {percent: 10}");
        member.grpc("publisher", "Config/PromoteGray", ENTRY);
        member.grpc("publisher", "Config/Rollback", ENTRY + " to_" + version);
        member.grpc("subscriber", "Config/Get", ENTRY + " resolve: true", content);
        member.grpc("subscriber", "Config/History", ENTRY, version);
        member.grpc("subscriber", "Config/Diff", ENTRY, "canary");
        member.grpc("subscriber", "Config/Receipts", ENTRY);
        member.grpc(
                "subscriber",
                "Config/Subscribe",
                "start {entries {group: 'app' name: 'db'} known {" + ENTRY + " version: 1}}",
                content);
    }

    private static void eureka(MemberClient member) {
        assertThat(member.http("eureka-instance", "PUT", EUREKA + "/1", "")).startsWith("200");
        assertThat(member.http("eureka-instance", "PUT", EUREKA + "/1/metadata?a=b", ""))
                .startsWith("200");
        // This status tells a client to register again.
        assertThat(member.http("eureka-instance", "PUT", EUREKA + "/expired", ""))
                .startsWith("404");
        assertThat(member.http("eureka-caller", "GET", EUREKA, "")).contains("192.0.2.2");
        assertThat(member.http("eureka-caller", "GET", "/eureka/apps", "")).startsWith("200");
        assertThat(member.http("eureka-caller", "GET", "/eureka/apps/delta", ""))
                .startsWith("200");
    }

    private static void finish(MemberClient member) {
        member.grpc("locker", "Locks/Unlock", LOCK);
        member.grpc("locker", "v1.Lease/Revoke", "lease_id: 13");
        member.grpc("keys", "v1.Lease/Revoke", "lease_id: 11");
        member.grpc("keys", "LeaseRevoke", "ID: 12");
        member.grpc("instance", "Discovery/Deregister", "ref {" + INSTANCE + "}", "found");
        member.grpc("publisher", "Config/Delete", "deletions {" + ENTRY + "}");
        assertThat(member.http("eureka-instance", "DELETE", EUREKA + "/1", "")).startsWith("200");
        assertNoDenials(member);
    }

    private static void assertNoDenials(MemberClient member) {
        assertThat(member.grpc("root", "Access/AccessStatus", "")).doesNotContain("refused");
    }

    /** The first line of a response that has this field, to be copied into a request. */
    private static String field(String name, String response) {
        return response.lines()
                .map(String::strip)
                .filter(line -> line.startsWith(name + ": "))
                .findFirst()
                .orElseThrow();
    }
}
