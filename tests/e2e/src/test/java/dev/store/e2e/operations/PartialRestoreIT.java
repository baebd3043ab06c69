package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.files.MasterKeyFile;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Ports;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The data that a restore into a running cluster brings back, and the data and clusters that it must leave alone. */
@Timeout(600)
class PartialRestoreIT {

    @TempDir
    Path directory;

    @AutoClose
    private Cluster cluster;

    private Path target;

    @BeforeEach
    void start() throws IOException {
        target = Files.createDirectory(directory.resolve("backup"));
        Path key = directory.resolve("key");
        MasterKeyFile.add(key);
        cluster = Cluster.start(
                1,
                Map.of(
                        "cluster.name",
                        "staging",
                        "cluster.region",
                        "dc1",
                        "backup.target",
                        target.toString(),
                        "backup.interval",
                        "4s",
                        "secrets.key-file",
                        key.toString(),
                        "zookeeper.listen",
                        "127.0.0.1:" + Ports.free(),
                        "http.listen",
                        "127.0.0.1:" + Ports.free()));
        restoreToNow();
    }

    @Test
    void consulsLocksStayAndItsFlagsReturn() {
        consul("-XPUT -d old", "kv/app/leader");
        consul("-XPUT -d v", "kv/app/flagged?flags=42");
        consul("-XPUT -d v", "kv/app/plain?flags=7");
        run(cluster, 0, "bin/store del app/plain && bin/store put app/plain v");
        String restore = restoreToNow();
        String session = consul("-XPUT", "session/create").split("\"", -1)[3];
        consul("-XPUT -d new", "kv/app/leader?acquire=" + session);
        consul("-XPUT -d new", "kv/app/added?acquire=" + session);
        consul("-XPUT -d v", "kv/app/plain?flags=8");
        run(cluster, 0, "bin/store del app/flagged && bin/store put app/flagged v");

        run(cluster, 0, restore);

        assertThat(consul("", "kv/app/leader?raw")).isEqualTo("new");
        assertThat(consul("", "kv/app/added")).contains(session);
        assertThat(consul("", "kv/app/flagged")).contains("\"Flags\":42");
        assertThat(consul("", "kv/app/plain")).contains("\"Flags\":0");
    }

    @Test
    void aGroupThatIsCopiedFromAnotherRegionIsLeftOutOfANamespace() {
        try (Cluster us = Cluster.start(1, Map.of("cluster.region", "us"))) {
            run(us, 0, "bin/store config publish shared/a old");
            store(
                    "region add us " + us.leader().clientEndpoint() + " --plaintext",
                    "region import us --group shared",
                    "config publish own/a old");
            String restore = restoreWithoutSelection() + " -n default --prune --yes";
            run(us, 0, "bin/store config publish shared/a new && bin/store config publish shared/b new");
            store("region import us --group shared", "config publish own/a new");

            assertThat(run(cluster, 9, restore)).contains("group shared: it is a copy; restore it in region us");

            assertThat(store("config get own/a")).contains("old");
            assertThat(store("config get shared/a", "config get shared/b")).doesNotContain("old");
        }
    }

    @Test
    void anotherClusterIsWrittenOnlyIfItIsNamed() {
        run(cluster, 0, "bin/store put app/mode test");
        String restore = restoreToNow();
        try (Cluster production = Cluster.start(1, Map.of("cluster.name", "production"))) {
            assertThat(run(production, 5, restore)).contains("from another cluster");
            run(production, 1, "bin/store get app/mode");

            run(production, 0, restore + " --set cluster.name=production");
            assertThat(run(production, 0, "bin/store get app/mode")).contains("test");
        }
    }

    @Test
    void aNamespaceReportsItsSecretsAndServicesUnlessAllIsPassed() {
        store(
                "put k old",
                "config publish pay/token hunter2 --secret",
                "service register db 10.0.0.1:5432 --node a --id 1 --weight 70",
                "service weight db a 1 5",
                "service drain db a 1",
                "service policy db --balancing peak-ewma");
        consul("""
                -XPUT -d '{"Node": "ext", "Address": "10.0.0.9", "NodeMeta": {"rack": "r7"}, "Service": {"Service": "web"},
                "Check": {"Name": "up", "ServiceID": "web", "Status": "passing"}}'""", "catalog/register");
        String restore = restoreWithoutSelection() + " -n default";
        run(cluster, 0, restore + " --dry-run");
        consul("-XPUT -d '{\"Node\": \"ext\"}'", "catalog/deregister");
        store(
                "config delete pay/token",
                "config publish pay/newer s --secret",
                "service deregister db a 1",
                "service forget db",
                "service register newer 10.0.0.2:1 --node b --id 2");

        assertThat(run(cluster, 9, restore + " --dry-run -o json"))
                .contains("RESTORE_INCOMPLETE", "secret pay/token", "service instances");
        store("put k new");
        run(cluster, 9, restore + " --prune --yes");
        assertThat(store("get k", "config get pay/newer", "service resolve newer"))
                .contains("old");

        run(cluster, 0, restore + " --service web --prune --yes");
        assertThat(consul("", "health/service/web?passing")).contains("r7");
        assertThat(run(cluster, 0, restore + " --all --prune --yes"))
                .contains("delete pay/newer", "delete instance newer/b/2")
                .doesNotContain("hunter2");
        run(cluster, 0, restore + " --all --prune --dry-run");
        assertThat(store("config get pay/token", "service policy db", "service resolve db --every -o json"))
                .contains("hunter2", "peak-ewma", "\"draining\":true", "\"weight\":5");
        assertThat(store("service weight db a 1 --reset", "service resolve db --every -o json"))
                .contains("\"weight\":70");

        consul("-XPUT -d '{\"Node\": \"ext\"}'", "catalog/deregister");
        store("role add team", "role grant team read,write web --kind services");
        String team = " --token " + token("team", "team");
        store("access mode enforce --token " + token("root", "administrator"));
        assertThat(run(cluster, 9, restore + " --service web --yes" + team)).contains("the instances' nodes");
        assertThat(store("service resolve web --every" + team)).contains("10.0.0.9");
    }

    @Test
    void aDeletedNamespaceReturnsAndItsLostRulesAreNamed() {
        store(
                "config publish pay/motd hello -n shop",
                "config retention pay --versions 5 -n shop",
                "config gray start pay/motd hi --percent 10 -n shop",
                "config approval require other -n shop");
        String restore = restoreWithoutSelection() + " -n shop --all --yes";
        run(cluster, 0, restore);
        store("config approval remove other -n shop", "namespace delete shop --yes");

        assertThat(run(cluster, 9, restore))
                .contains("approval rule of other", "canary release of pay/motd", "retention policy of pay");
        assertThat(store("config get pay/motd -n shop")).contains("hello");

        store("config publish pay/motd bad -n shop", "config approval require pay -n shop");
        assertThat(run(cluster, 9, restore.replace("--all", "--group pay --token " + token("team", "writer"))))
                .contains("when their request is approved");
    }

    @Test
    void znodesReturnWithoutLoweringACounterOrTouchingAnEphemeralNode() throws Exception {
        try (ZooKeeper tree = zooKeeper()) {
            create(tree, CreateMode.PERSISTENT, "/app", "/app/queue", "/app/gone", "/app/taken", "/apple");
            create(tree, CreateMode.PERSISTENT_SEQUENTIAL, "/app/queue/n-", "/app/gone/n-", "/app/gone/n-");
            create(tree, CreateMode.CONTAINER, "/app/gone/lock");
            create(tree, CreateMode.EPHEMERAL, "/app/gone/lock/holder");
            tree.delete("/app/gone/n-0000000001", -1);
            Stat gone = tree.setData("/app/gone", new byte[] {1}, -1);
            String restore = restoreWithoutSelection();
            tree.multi(Stream.of(
                            "/app/gone/lock/holder",
                            "/app/gone/lock",
                            "/app/gone/n-0000000000",
                            "/app/gone",
                            "/app/queue/n-0000000000",
                            "/app/taken",
                            "/apple")
                    .map(path -> Op.delete(path, -1))
                    .toList());
            create(tree, CreateMode.PERSISTENT_SEQUENTIAL, "/app/queue/n-", "/app/queue/n-");
            create(tree, CreateMode.PERSISTENT, "/app/members");
            create(tree, CreateMode.EPHEMERAL, "/app/members/a", "/app/taken");
            Stat queue = tree.setData("/app/queue", new byte[] {2}, -1);
            Stat app = tree.exists("/app", false);
            CompletableFuture<WatchedEvent> watch = new CompletableFuture<>();
            tree.exists("/app/gone", watch::complete);
            String subtree = restore + " --znode /app --prune";
            assertThat(run(cluster, 2, restore + " --znode /app/gone/n-0000000000 --dry-run"))
                    .contains("parent /app/gone");

            assertThat(run(cluster, 9, subtree + " --yes")).contains("left out znode /app/taken");

            assertThat(watch.get().getType()).isEqualTo(Watcher.Event.EventType.NodeCreated);
            assertThat(ZKUtil.listSubTreeBFS(tree, "/app"))
                    .containsExactlyInAnyOrder(
                            "/app",
                            "/app/queue",
                            "/app/queue/n-0000000000",
                            "/app/gone",
                            "/app/gone/n-0000000000",
                            "/app/members",
                            "/app/members/a",
                            "/app/taken");
            assertThat(tree.exists("/apple", false)).isNull();
            assertThat(tree.exists("/app", false).getCversion()).isGreaterThan(app.getCversion());
            Stat now = new Stat();
            assertThat(tree.getData("/app/queue", false, now)).isNull();
            assertThat(now.getVersion()).isGreaterThan(queue.getVersion());
            assertThat(tree.getData("/app/gone", false, now)).containsExactly(1);
            assertThat(now.getVersion()).isEqualTo(gone.getVersion());
            assertThat(now.getCzxid()).isEqualTo(gone.getCzxid());
            assertThat(create(tree, CreateMode.EPHEMERAL_SEQUENTIAL, "/app/queue/n-"))
                    .isGreaterThan("/app/queue/n-0000000002");
            assertThat(create(tree, CreateMode.EPHEMERAL_SEQUENTIAL, "/app/gone/n-"))
                    .isGreaterThan("/app/gone/n-0000000002");
            assertThat(run(cluster, 9, subtree + " --dry-run")).contains("0 to create, 0 to update, 0 to delete");
        }
    }

    @Test
    void protectedZnodesNeedATokenAndStillAcceptTheReplacementOfTheirOwn() throws Exception {
        store(
                "role add app",
                "role grant app read,write /app/ --prefix",
                "role add restorer",
                "role grant restorer read,write,manage /app/ --prefix");
        String restore;
        try (ZooKeeper tree = zooKeeper()) {
            tree.addAuthInfo("digest", ("store-token:" + token("first", "app")).getBytes(StandardCharsets.UTF_8));
            tree.create("/app", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            tree.create("/app/a", new byte[] {1}, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            restore = restoreWithoutSelection() + " --znode /app --yes";
            tree.multi(List.of(Op.delete("/app/a", -1), Op.delete("/app", -1)));
        }
        assertThat(run(cluster, 7, restore)).contains("the ACL of /app");
        run(cluster, 0, restore + " --token " + token("operator", "restorer"));

        try (ZooKeeper tree = zooKeeper()) {
            assertThatThrownBy(() -> tree.getData("/app/a", false, null))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            tree.addAuthInfo("digest", ("store-token:" + token("second", "app")).getBytes(StandardCharsets.UTF_8));
            assertThat(tree.getData("/app/a", false, null)).containsExactly(1);
        }
    }

    private String token(String name, String role) {
        return store("token create " + name + " --role " + role + " 2>/dev/null")
                .strip();
    }

    private ZooKeeper zooKeeper() throws IOException {
        ZooKeeper client = new ZooKeeper(cluster.node("n1").setting("zookeeper.listen"), 40_000, event -> {});
        Await.until(Await.TIMEOUT, "a session", () -> client.getState().isConnected());
        return client;
    }

    /** Returns the last path that was created. */
    private static String create(ZooKeeper tree, CreateMode mode, String... paths) throws Exception {
        String created = "";
        for (String path : paths) {
            created = tree.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
        }
        return created;
    }

    private String store(String... commands) {
        return run(cluster, 0, "bin/store " + String.join(" && bin/store ", commands));
    }

    private String restoreToNow() {
        return restoreWithoutSelection() + " --prefix app/ --prune --yes";
    }

    /** Waits until the backup has the current revision, and returns the command that restores it. */
    private String restoreWithoutSelection() {
        long revision = cluster.revision();
        String setting = " --set backup.target=" + target;
        Await.value(
                Await.TIMEOUT,
                "a backup of revision " + revision,
                () -> Optional.of(cluster.command(directory).shell("bin/store backup list -o json" + setting))
                        .filter(list -> list.output().contains("\"to_revision\":" + revision + ",")));
        return "bin/store backup restore --from staging --at " + revision + setting + " --set secrets.key-file="
                + directory.resolve("key");
    }

    private String consul(String options, String path) {
        return run(
                cluster,
                0,
                "curl -fsS " + options + " 'http://" + cluster.node("n1").setting("http.listen") + "/v1/" + path + "'");
    }

    private String run(Cluster on, int exitCode, String line) {
        StoreCommand.Result result = on.command(directory).shell(line);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }
}
