package dev.store.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.harness.Await;
import dev.store.harness.ChildProcesses;
import dev.store.harness.ExternalCommand.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code store migrate} against the real servers, and reads the result as their clients do. Each test has its own prefix. */
class MigrationIT extends RerunCases {
    private static final String TLS = " --ca ca.pem --source-ca ca.pem --source-cert identity.pem";
    private static final int KEYS = 300;

    @Test
    void etcdIsCopiedUnderWritesByAUserThatCanOnlyRead() {
        try (EtcdClient source = new EtcdClient(servers.etcd).asRoot();
                EtcdClient target = new EtcdClient(servers.store).withToken(administrator)) {
            source.put("etcd/live/large", "x".repeat(1_400_000));
            source.put("etcd/live/binary\0ÿ", "\0ÿ");
            long lease = source.putWithLease("etcd/live/leased", 2_592_000);

            switchOver("etcd", servers.etcdTls, "etcd/live/", source, target);

            assertThat(target.timeToLive(lease).getGrantedTTL()).isEqualTo(2_592_000);
            assertThat(Long.parseLong(target.state())).isGreaterThan(Long.parseLong(source.state()));
        }
    }

    @Test
    void consulIsCopiedUnderWritesWithItsFlagsByATokenThatCanOnlyRead() {
        ConsulClient source = new ConsulClient(servers.consul, "root");
        source.put("consul/live/directory/", "");
        source.put("consul/live/a%20b%3F%C3%A4", "x".repeat(512 * 1024));
        assertThat(switchOver(
                        "consul",
                        servers.consulTls,
                        "consul/live/",
                        source,
                        new ConsulClient(servers.store, administrator)))
                .contains("Consul may hide keys", "; not checked: the catalog, and keys");
    }

    @Test
    void consulsCatalogIsCopiedOverTlsByTokensThatMayReadAndWriteServices() throws IOException {
        new ConsulClient(servers.consul, "root").send("PUT", "catalog/register", """
                {"Node": "external", "Address": "127.0.1.1", "Service": {"Service": "db"}}""");
        Files.writeString(directory.resolve("consul-root"), "root");
        String command = migrate("consul", servers.consulTls, "consul/catalog/") + TLS + " --catalog";
        assertThat(run(7, command)).contains("ACLs hide nodes or services");
        command = command.replace("consul-user", "consul-root");
        assertThat(run(0, command + " --endpoints localhost:" + servers.store + " --server-name n1.member.store"))
                .contains("same 0 keys", "2 nodes, services and checks");
    }

    @Test
    void zooKeeperIsCopiedUnderWritesWithItsAclsAndSequenceCounters() {
        try (ZooKeeperClient source = new ZooKeeperClient(servers.zooKeeper, "app:secret");
                ZooKeeperClient target = new ZooKeeperClient(servers.storeZooKeeper, "store-token:" + administrator)) {
            source.create("/live", CreateMode.PERSISTENT, ZooKeeperClient.OPEN);
            source.create("/live/queue", CreateMode.CONTAINER, ZooKeeperClient.CREATOR);
            source.create("/live/queue/n-", CreateMode.EPHEMERAL_SEQUENTIAL, ZooKeeperClient.OPEN);
            source.create("/live/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL, ZooKeeperClient.OPEN);
            source.delete(source.create("/live/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL, ZooKeeperClient.OPEN));
            assertThat(switchOver("zookeeper", servers.zooKeeperTls, "/live/", source, target))
                    .contains("1 ephemeral, not copied; not checked: which znodes have a TTL");
            assertThat(target.create("/live/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL, ZooKeeperClient.OPEN))
                    .endsWith("n-0000000003");
        }
    }

    /** Follows the guide, with a kill in between. Returns the output of the final run. */
    private static String switchOver(String system, int tlsPort, String prefix, Client source, Client target) {
        String command = migrate(system, tlsPort, prefix) + TLS;
        IntStream.range(0, KEYS).forEach(i -> source.put(prefix + i, "first" + i));
        Random random = new Random(Long.getLong("store.seed", 1));
        Running killed = store.start(Servers.words(command + " --follow"));
        writeUntil(killed, source, prefix, random, () -> !target.read(prefix).isEmpty());
        killed.process().destroyForcibly().onExit().join();

        Running resumed = store.start(Servers.words(command + " --follow"));
        writeUntil(resumed, source, prefix, random, () -> resumed.printed().contains("waiting for changes"));
        // New entries release the deletions that have exceeded the allowance.
        IntStream.range(KEYS, KEYS * 3 / 2).forEach(i -> source.put(prefix + i, "added"));
        source.put(prefix + "late", "value");
        source.delete(prefix + 0);
        awaitEqual(resumed, source, target, prefix);
        resumed.process().destroy();
        resumed.end();

        source.put(prefix + "last", "value");
        source.delete(prefix + "late");
        String sourceState = source.state();
        String output = run(0, command);
        assertThat(output)
                .contains(
                        // The parent of a znode changes with its children.
                        "1 created, " + (system.equals("zookeeper") ? 1 : 0) + " updated, 1 deleted",
                        "verified: the source and Store have the same "
                                + source.read(prefix).size() + " ");
        assertThat(target.read(prefix)).isEqualTo(source.read(prefix));

        target.put(prefix + "last", "written after the switch");
        Map<String, String> switched = target.read(prefix);
        assertThat(run(5, command)).contains("another client has changed the data in Store");
        assertThat(target.read(prefix)).isEqualTo(switched);
        assertThat(source.state()).isEqualTo(sourceState);
        return output;
    }

    private static void writeUntil(
            Running migration, Client source, String prefix, Random random, BooleanSupplier done) {
        await(migration, () -> {
            source.put(prefix + random.nextInt(KEYS), "value" + random.nextInt());
            source.put(prefix + random.nextInt(KEYS), "value" + random.nextInt());
            source.delete(prefix + random.nextInt(KEYS));
            return done.getAsBoolean();
        });
    }

    @Test
    void followSurvivesARestartAndACompactionButNeverOverwritesAnotherClient() throws IOException {
        try (EtcdClient source = new EtcdClient(servers.etcd).asRoot();
                EtcdClient target = new EtcdClient(servers.store).withToken(administrator)) {
            source.put("etcd/gap/old", "1");
            Running migration = store.start(Servers.words(migrate("etcd", servers.etcd, "etcd/gap/") + " --follow"));
            await(migration, () -> migration.printed().contains("waiting for changes"));
            ChildProcesses.signal(migration.process().pid(), "STOP");
            servers.restartEtcd();
            source.asRoot().delete("etcd/gap/old");
            source.put("etcd/gap/new", "1");
            source.compact();
            ChildProcesses.signal(migration.process().pid(), "CONT");
            awaitEqual(migration, source, target, "etcd/gap/");

            target.put("etcd/gap/new", "the application's");
            source.put("etcd/gap/new", "2");
            assertThat(migration.end().exitCode()).as(migration.printed()).isEqualTo(5);
            assertThat(target.read("etcd/gap/")).containsOnlyKeys("etcd/gap/new");
            assertThat(target.read("etcd/gap/").get("etcd/gap/new")).startsWith("the application's");
        }
    }

    @Test
    void aMissingGrantAndEachKindOfLossAreNamedBeforeTheFirstWrite() {
        try (EtcdClient source = new EtcdClient(servers.etcd).asRoot();
                EtcdClient target = new EtcdClient(servers.store).withToken(administrator)) {
            // Each of these values fills a transaction.
            source.put("etcd/narrow/a", "x".repeat(300_000));
            source.put("etcd/narrow/b", "x".repeat(300_000));
            String command = migrate("etcd", servers.etcd, "etcd/narrow/").replace("@administrator", "@narrow");

            assertThat(run(7, command)).contains("read,write,manage");
            run(0, "role grant narrow manage etcd/narrow/ --prefix --token @administrator");
            source.put("etcd/narrow/oversized\033", "x".repeat(2_000_000));
            source.putWithLease("etcd/narrow/decade", 315_360_000);
            assertThat(run(5, command + " --allow-incomplete")).contains("pass --allow-lost-leases");
            assertThat(target.read("etcd/narrow/")).isEmpty();

            assertThat(run(0, command + " --allow-incomplete --allow-lost-leases"))
                    .contains("2 created", "2000000 bytes", "1 cannot be copied")
                    .doesNotContain("\033");
        }
    }

    @Test
    void aTargetWithOtherDataIsRefusedAndAnEmptiedSourceDeletesNothing() throws IOException {
        ConsulClient source = new ConsulClient(servers.consul, "root");
        ConsulClient target = new ConsulClient(servers.store, administrator);
        for (String behavior : List.of("release", "delete")) {
            String session = source.create("session/create", "{\"Behavior\": \"" + behavior + "\"}", "ID");
            source.send("PUT", "kv/consul/used/" + behavior + "?acquire=" + session, "held");
        }
        String command = migrate("consul", servers.consul, "consul/used/");
        createConsulToken("sessionless", "");
        assertThat(run(7, command.replace("consul-user", "sessionless"))).contains("needs read on sessions");
        target.put("consul/used/own", "value");
        assertThat(run(5, command)).contains("the target is not empty");
        assertThat(run(8, command + " --dry-run -o json"))
                .contains("\"extra\":{\"count\":1,\"examples\":[\"consul/used/own\"]}");
        assertThat(target.read("consul/used/")).containsOnlyKeys("consul/used/own");

        target.delete("consul/used/own");
        assertThat(run(0, command)).contains("1 locked by a session");
        assertThat(source.read("consul/used/")).containsAllEntriesOf(target.read("consul/used/"));
        assertThat(run(5, command.replace(" --source-credential consul-user", "")))
                .contains("hides it");
        assertThat(target.read("consul/used/")).containsOnlyKeys("consul/used/release");
    }

    @Test
    void znodesThatCannotBeCopiedStopTheMigrationBeforeItWrites() {
        try (ZooKeeperClient source = new ZooKeeperClient(servers.zooKeeper, "app:secret");
                ZooKeeperClient target = new ZooKeeperClient(servers.storeZooKeeper, "store-token:" + administrator)) {
            source.create("/acl", CreateMode.PERSISTENT, ZooKeeperClient.OPEN);
            source.create("/acl/secret", CreateMode.PERSISTENT, ZooKeeperClient.CREATOR);
            source.create(
                    "/acl/masked",
                    CreateMode.PERSISTENT,
                    ZooKeeperClient.CREATOR,
                    new ACL(1, ZooKeeperClient.OPEN.getId()));
            source.create(
                    "/acl/kerberos", CreateMode.PERSISTENT, ZooKeeperClient.OPEN, new ACL(31, new Id("sasl", "kafka")));
            assertThat(run(5, migrate("zookeeper", servers.zooKeeper, "/acl").replace("zookeeper-user", "wrong")))
                    .contains(
                            "/acl/secret: the credential may not read it",
                            "/acl/masked: its ACL is hidden",
                            "scheme sasl");
            assertThat(target.read("/acl/")).isEmpty();

            String incomplete = migrate("zookeeper", servers.zooKeeper, "/acl") + " --allow-incomplete";
            run(0, incomplete);
            assertThat(source.read("/acl/")).containsAllEntriesOf(target.read("/acl/"));
            Map<String, String> copied = target.read("/acl/");
            assertThat(run(7, incomplete.replace("zookeeper-user", "wrong"))).contains("The copy in Store was kept");
            assertThat(target.read("/acl/")).containsKey("/acl/secret").isEqualTo(copied);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "consul", "zookeeper"})
    void followStopsBeforeItCopiesAClearingAndAtAnotherClientsWrite(String system) {
        try (Client source = source(system);
                Client target = target(system)) {
            String prefix = fill(system, source, "cleared", 10);
            String command = migrate(system, prefix);
            Running cleared = follow(command);
            source.delete(prefix + 0);
            awaitEqual(cleared, source, target, prefix);
            Set<String> kept = target.read(prefix).keySet();
            source.delete(prefix + 1);
            await(cleared, () -> cleared.printed().contains("deletions wait"));
            IntStream.range(2, 9).forEach(i -> source.delete(prefix + i));

            assertThat(cleared.end().exitCode()).as(cleared.printed()).isEqualTo(5);
            assertThat(run(5, command)).contains("--allow-deletions");
            assertThat(target.read(prefix)).containsOnlyKeys(kept);

            Running disturbed = follow(command + " --allow-deletions");
            assertThat(target.read(prefix)).isEqualTo(source.read(prefix));
            target.put(prefix + "brief", "x");
            target.delete(prefix + "brief");
            assertThat(disturbed.end().exitCode()).as(disturbed.printed()).isEqualTo(5);
        }
    }

    @Test
    void followAddsUpSlowDeletionsOfKeysOnLongLeases() {
        try (EtcdClient source = new EtcdClient(servers.etcd).asRoot();
                Client target = target("etcd")) {
            IntStream.range(0, 3).forEach(i -> source.putWithLease("etcd/slow/" + i, 86_400));
            Running migration = follow(migrate("etcd", "etcd/slow/"));
            source.delete("etcd/slow/0");
            awaitEqual(migration, source, target, "etcd/slow/");
            source.delete("etcd/slow/1");
            await(migration, () -> migration.printed().contains("deletions wait"));
            source.delete("etcd/slow/2");

            assertThat(migration.end().exitCode()).as(migration.printed()).isEqualTo(5);
            assertThat(target.read("etcd/slow/")).hasSize(2);
        }
    }

    @Test
    void deletionsAddUpOverRunsAndARewriteOfTheSameValueIsAChange() {
        try (Client source = source("etcd");
                Client target = target("etcd")) {
            String prefix = fill("etcd", source, "gradual", 10);
            String command = migrate("etcd", prefix);
            run(0, command);
            IntStream.range(0, 4).forEach(i -> source.delete(prefix + i));
            run(0, command);
            IntStream.range(4, 6).forEach(i -> source.delete(prefix + i));
            assertThat(run(5, command)).contains("shrunk from 10 to 4");

            target.put(prefix + 9, "value");
            assertThat(run(5, command + " --allow-deletions"))
                    .contains("another client")
                    .doesNotContain("--allow-other-source");
            run(8, migrate("etcd", prefix + 9) + " --dry-run");
            run(0, migrate("etcd", prefix + 9) + " --dry-run --content-only");
        }
    }

    @Test
    void aSourceIsRecognizedByItsHistoryAndNotByItsAddress() throws Exception {
        Map<String, Integer> otherPorts =
                Map.of("etcd", servers.etcdTls, "consul", servers.consulTls, "zookeeper", servers.zooKeeperTls);
        otherPorts.forEach((system, port) -> {
            try (Client source = source(system)) {
                String prefix = fill(system, source, "rebuilt", 3);
                source.put(prefix + 0, "newer");
                run(0, migrate(system, port, prefix) + TLS);
                run(0, migrate(system, prefix));
            }
        });
        servers.rebuildSources();
        createConsulUser();

        for (String system : otherPorts.keySet()) {
            try (Client source = source(system);
                    Client target = target(system)) {
                String prefix = fill(system, source, "rebuilt", 3);
                fill(system, source, "padding", 20);
                Map<String, String> copied = target.read(prefix);

                assertThat(run(5, migrate(system, prefix) + " --allow-deletions"))
                        .contains("rebuilt or restored");
                assertThat(target.read(prefix)).isEqualTo(copied);
                run(0, migrate(system, prefix) + " --allow-other-source");
                assertThat(target.read(prefix)).isEqualTo(source.read(prefix));
            }
        }
    }

    @Test
    void revisionsOfTheSourceAreCompactedOnlyUnderTheMigratedPrefix() throws Exception {
        try (Client source = source("etcd");
                EtcdClient target = new EtcdClient(servers.store).withToken(administrator)) {
            target.put("neighbour", "value");
            long own = Long.parseLong(target.state());
            run(0, migrate("etcd", fill("etcd", source, "past", 30)));
            long last = Long.parseLong(source.state());

            assertThatThrownBy(() -> target.countAt("etcd/past/0", last)).hasMessageContaining("compacted");
            long start = target.watchFrom("etcd/past/deleted", last + 1).getCompactRevision();
            assertThat(start).isGreaterThan(last + 1);
            assertThat(target.countAt("etcd/past/0", start)).isOne();
            assertThat(target.countAt("neighbour", own)).isOne();
            assertThat(target.watchFrom("neighbour", own).getEventsCount()).isOne();
        }
    }

    @Test
    void keysOnLongLeasesAreGuardedLikeOtherData() {
        try (EtcdClient source = new EtcdClient(servers.etcd).asRoot();
                EtcdClient target = new EtcdClient(servers.store).withToken(administrator)) {
            String prefix = fill("etcd", source, "tokens", 2);
            String command = migrate("etcd", prefix);
            long evicted = source.putWithLease(prefix + "evicted", 86_400);
            long revoked = source.putWithLease(prefix + "revoked", 86_400);
            target.putWithLease(prefix + 0, 500);
            assertThat(run(5, command)).contains("Store would refuse", "on a lease");
            target.delete(prefix + 0);
            run(0, command);
            source.delete(prefix + "evicted");
            run(0, command);
            assertThat(target.timeToLive(evicted).getTTL()).isNegative();

            target.putWithLease(prefix + "new", 86_400);
            assertThat(run(8, command + " --dry-run")).contains("1 only in Store");
            target.delete(prefix + "new");
            run(0, "lease revoke " + revoked + " --token @administrator");
            assertThat(run(5, command)).contains("it has deleted etcd/tokens/revoked");
        }
    }

    @Test
    void neitherDefaultsNorHeartbeatsHideAClearing() {
        try (EtcdClient source = new EtcdClient(servers.etcd).asRoot();
                Client target = target("etcd")) {
            String prefix = fill("etcd", source, "seeded", 1);
            IntStream.range(1, 4).forEach(i -> source.putWithLease(prefix + i, 59));
            Running migration = follow(migrate("etcd", prefix));
            source.delete(prefix + 0);
            source.put(prefix + 0, "default");

            assertThat(migration.end().exitCode()).as(migration.printed()).isEqualTo(5);
            assertThat(target.read(prefix).get(prefix + 0)).startsWith("value");
        }
    }

    @Test
    void aRestoredConsulDeletesNothingAfterItsIndexHasRisenAgain() {
        try (Client source = source("consul")) {
            String prefix = fill("consul", source, "restored", 4);
            String command = migrate("consul", prefix);
            Runnable restore = ConsulClient.snapshot("127.0.0.1:" + servers.consul);
            source.put(prefix + "newer", "value");
            run(0, command);

            restore.run();
            source.put("elsewhere", "value");
            assertThat(run(5, command)).contains("shows no deletion");
            source.put(prefix + 0, "later");
            assertThat(run(5, command)).contains("an earlier run");
        }
    }

    @Test
    void followRepairsALapsedLeaseAndStopsWhenItsHolderHasMoved() {
        try (EtcdClient source = new EtcdClient(servers.etcd).asRoot();
                EtcdClient target = new EtcdClient(servers.store).withToken(administrator)) {
            String key = "etcd/moved/leader";
            Running migration = follow(migrate("etcd", fill("etcd", source, "moved", 1)));
            long lease = source.putWithLease(key, 8);
            for (String signal : List.of("CONT", "STOP", "CONT")) {
                ChildProcesses.signal(migration.process().pid(), signal);
                await(migration, () -> {
                    source.keepAlive(lease);
                    return target.read(key).isEmpty() == signal.equals("STOP");
                });
            }
            Await.until(Await.TIMEOUT, "the stop", () -> {
                target.keepAlive(lease);
                return !migration.process().isAlive();
            });

            assertThat(migration.printed()).contains("it has renewed the lease");
            assertThat(target.read(key)).hasSize(1);
        }
    }

    @Test
    void aCopyThatExceedsAQuotaIsNotBegun() {
        try (Client source = source("consul")) {
            IntStream.range(0, 3).forEach(i -> source.put("consul/quota/" + i, "x".repeat(300_000)));
            run(0, "namespace quota small --bytes 700000 --token @administrator");
            String command = migrate("consul", "consul/quota/") + " -n small";

            assertThat(run(5, command)).contains("bytes in the quota of namespace small");
            assertThat(run(8, command + " --dry-run")).contains("Store would refuse", "3 missing in Store");
        }
    }

    @Test
    void anOversizedZnodeAtThePrefixIsNoProblemOfCredentials() {
        try (Client source = source("zookeeper")) {
            source.put("/big", "x".repeat(1_048_515));

            assertThat(run(5, migrate("zookeeper", "/big") + " --allow-incomplete"))
                    .contains("cannot copy /big", "do not fit", "its own --prefix")
                    .doesNotContain("credential");
            source.delete("/big");
        }
    }

    @Test
    void namedZnodesExpireInStore() {
        try (Client source = source("zookeeper");
                Client target = target("zookeeper")) {
            String prefix = fill("zookeeper", source, "types", 3);
            source.put("/types/0/child", "x");
            source.put("/types/1/child", "x");
            run(0, migrate("zookeeper", prefix) + " --container /types/0* --ttl /types/1=1ms");
            assertThat(run(0, migrate("zookeeper", prefix))).contains("no differences");

            target.delete("/types/0/child");
            target.delete("/types/1/child");
            Await.until(
                    Await.TIMEOUT,
                    "the expiry",
                    () -> target.read(prefix).keySet().equals(Set.of("/types", "/types/2")));
        }
    }

    @Test
    void wrongAddressesAndCredentialsAreNamed() {
        assertThat(run(7, migrate("etcd", servers.etcd, "etcd/").replace("etcd-user", "wrong")))
                .contains("invalid user ID or password");
        assertThat(run(3, migrate("consul", servers.etcd, "none/"))).contains("consul at 127.0.0.1:" + servers.etcd);
        assertThat(run(2, migrate("consul", servers.store, "none/").replace("consul-user", "administrator")))
                .contains("is a member of Store");
        assertThat(run(
                        2,
                        "migrate from zookeeper 127.0.0.1:" + servers.storeZooKeeper + " --target 127.0.0.1:"
                                + servers.zooKeeper))
                .contains("is not Store's ZooKeeper port");
    }
}
