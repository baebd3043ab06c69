package dev.store.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.store.compat.differential.consul.ConsulHttp;
import dev.store.compat.differential.consul.ConsulResponse;
import dev.store.compat.differential.consul.RealConsul;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Migrates the catalog of a real Consul. Each test has its own Consul, and its own namespace in Store. */
@Timeout(900)
class CatalogMigrationIT {
    private static final String ID = "11111111-2222-3333-4444-555555555555";
    private static final String DATABASE = """
            {'Node': 'Rack 1/ä', 'ID': '%s', 'Address': '127.0.1.1', 'NodeMeta': {'rack': '1', 'empty': ''}, 'TaggedAddresses': {'wan': '127.0.2.1'},
             'Service': {'ID': 'db-1', 'Service': 'db', 'Address': 'db.example', 'Port': 5432, 'Tags': ['b', 'a', 'a', ''], 'Meta': {'version': '1', 'Namespace': ''},
                         'Weights': {'Passing': 3, 'Warning': 0}, 'EnableTagOverride': true, 'TaggedAddresses': {'wan': {'Address': '127.0.2.1', 'Port': 0}}},
             'Checks': [{'CheckID': 'disk', 'Name': 'Disk', 'Status': 'warning', 'Notes': 'note', 'Output': 'two\\nlines'},
                        {'CheckID': 'ping', 'ServiceID': 'db-1', 'Status': 'passing',
                         'Definition': {'HTTP': 'http://127.0.1.1', 'Interval': '90s', 'Header': {'A': ['1', '2']}}}]}""".formatted(ID);

    private static Cluster cluster;
    private static ConsulHttp store;

    private final String namespace = "n" + UUID.randomUUID();
    private final String options = "-n " + namespace;
    private RealConsul consul;
    private MigrateCommand migrate;

    @BeforeAll
    static void startStore() {
        cluster = Cluster.start(1, Map.of());
        store = new ConsulHttp(cluster.endpoints());
    }

    @AfterAll
    static void stopStore() {
        cluster.close();
    }

    @BeforeEach
    void startConsul() {
        consul = RealConsul.start(cluster.directory(), "agent");
        migrate = new MigrateCommand(cluster, "consul", consul.http().address());
    }

    @AfterEach
    void stopConsul() {
        consul.close();
    }

    @Test
    void nodesWithoutAnAgentAreCopiedAndFollowed() {
        inSource("catalog/register", DATABASE);
        List.of("a", "b").forEach(node -> inSource("catalog/register", web(node, 80)));
        inSource("agent/service/register", "{'Name': 'local'}");

        assertThat(migrate.run(8, options + " --dry-run -o json")).contains("\"catalog\":{\"entries\":8");
        assertThat(migrate.verified(options)).contains("and 8 nodes, services and checks");
        assertThat(shown(store)).isEqualTo(shown(consul.http()));
        assertThat(store.get(inNamespace("catalog/services")).body()).doesNotContain("local");

        inSource("catalog/register", DATABASE.replace("Rack 1", "Renamed"));
        StoreCommand command = cluster.command(cluster.directory());
        File output = command.newOutput();
        Process following = command.start(output, migrate.arguments(options + " --follow"));
        try {
            awaitCopy(following, output);
            inSource("catalog/register", web("a", 81));
            inSource("catalog/deregister", "{'Node': 'b', 'ServiceID': 'web'}");
            inSource("catalog/deregister", "{'Node': 'Renamed/ä', 'CheckID': 'disk'}");
            awaitCopy(following, output);
        } finally {
            following.destroyForcibly().onExit().join();
        }
        migrate.verified(options);
    }

    @Test
    void aPrefixSelectsOnlyKeysAndAPlanRefusesBeforeItWrites() {
        inSource("kv/shop/a", "1");
        inSource("catalog/register", """
                {'Node': 'b', 'Address': '127.0.1.3', 'Service': {'Service': 'Upper'}, 'Check': {'Name': 'c', 'ServiceID': 'upper'}}""");
        inSource("catalog/register", web("a", 80));
        inSource("catalog/register", web("a", 80).replace("web", "no spaces"));
        String withCatalog = options + " --prefix shop/ --catalog";

        migrate.verified(options + " --prefix shop/");
        assertThat(migrate.run(5, withCatalog)).contains("cannot copy service no spaces on a");
        setQuota(2);
        assertThat(migrate.run(5, withCatalog + " --allow-incomplete")).contains("does not fit");
        assertThat(store.get(inNamespace("catalog/node/a")).body()).startsWith("null");

        setQuota(10);
        assertThat(migrate.verified(withCatalog + " --allow-incomplete")).contains("checks; 1 cannot be copied");
        assertThat(shown(store)).isEqualTo(shown(consul.http()));
    }

    @Test
    void namesAndIdsThatChangeTheirLetterCaseAreCopiedAgain() {
        String registration = """
                {'Node': 'rack', 'Address': '127.0.1.2', 'Service': {'ID': 'one', 'Service': 'web'}, 'Check': {'CheckID': 'disk', 'Name': 'c'}}""";
        inSource("catalog/register", registration);
        migrate.verified(options);

        for (String name : List.of("rack", "one", "disk")) {
            registration = registration.replace(name, name.toUpperCase(Locale.ROOT));
            inSource("catalog/register", registration);
            migrate.verified(options);
        }
        assertThat(shown(store)).contains("RACK", "ONE", "DISK");
    }

    @Test
    void aHandRegisteredSerfHealthMakesNoAgent() {
        inSource("agent/service/register", "{'Name': 'local'}");
        inSource("catalog/register", """
                {'Node': 'external', 'Address': '127.0.1.2', 'Service': {'Service': 'web'},
                 'Check': {'CheckID': 'serfHealth', 'Name': 'Serf Health Status', 'Status': 'passing'}}""");
        String registered = shown(consul.http());

        assertThat(migrate.verified(options)).contains("and 3 nodes, services and checks");
        assertThat(shown(store)).contains("serfHealth").isEqualTo(registered);
        assertThat(store.get(inNamespace("catalog/services")).body()).doesNotContain("local");
    }

    @Test
    void otherClientsKeepTheirRegistrations() {
        inSource("catalog/register", DATABASE);
        inSource("catalog/register", web("a", 80));
        inStore("catalog/register", web("A", 1));
        assertRefused("", "another client has registered the node a");
        inStore("catalog/deregister", "{'Node': 'A'}");
        inStore("catalog/register", DATABASE.replace("Rack 1", "theirs"));
        assertRefused("", "another client has registered the node theirs");
        inStore("catalog/register", web("theirs/ä", 1));

        migrate.verified(options);
        assertThat(shown(store)).contains("theirs");

        inStore("catalog/deregister", "{'Node': 'a'}");
        assertRefused(" --allow-deletions --allow-other-source", "another client has changed");
    }

    @Test
    void aClearedOrRebuiltSourceStopsTheRun() {
        List.of("a", "b", "c").forEach(node -> inSource("catalog/register", web(node, 80)));
        migrate.verified(options);

        List.of("a", "b").forEach(node -> inSource("catalog/deregister", "{'Node': '" + node + "'}"));
        assertRefused("", "--allow-deletions");
        migrate.verified(options + " --allow-deletions");
        assertThat(shown(store)).isEqualTo(shown(consul.http()));

        stopConsul();
        startConsul();
        inSource("catalog/register", web("d", 81));
        assertRefused("", "--allow-other-source");
    }

    @Test
    void aRestoredSourceStopsTheRunAfterItsIndexHasRisenAgain() {
        inSource("catalog/register", web("a", 80));
        Runnable restore = ConsulClient.snapshot(consul.http().address());
        inSource("catalog/register", web("a", 81));
        migrate.verified(options);

        restore.run();
        inSource("catalog/register", web("b", 80));
        assertRefused("", "is older than the copy");
    }

    @Test
    void followLeavesAShrinkingCatalogToTheFinalRun() {
        List.of("a", "b", "c", "d").forEach(node -> inSource("catalog/register", web(node, 80)));
        StoreCommand command = cluster.command(cluster.directory());
        File output = command.newOutput();
        Process following = command.start(output, migrate.arguments(options + " --follow"));
        try {
            awaitCopy(following, output);
            inSource("catalog/deregister", "{'Node': 'a'}");
            awaitCopy(following, output);
            String kept = shown(store);
            inSource("catalog/deregister", "{'Node': 'b'}");
            Await.until(Await.TIMEOUT, "a warning", () -> contentOf(output).contains("wait for the final run"));
            assertThat(shown(store)).isEqualTo(kept);
        } finally {
            following.destroyForcibly().onExit().join();
        }
    }

    private void assertRefused(String flags, String message) {
        String before = shown(store);
        assertThat(migrate.run(5, options + flags)).contains(message);
        assertThat(shown(store)).isEqualTo(before);
    }

    private void awaitCopy(Process following, File output) {
        Await.until(
                Await.TIMEOUT,
                "the copy",
                () -> !following.isAlive() || shown(store).equals(shown(consul.http())));
        assertThat(following.isAlive()).as(contentOf(output)).isTrue();
    }

    private void setQuota(int keys) {
        assertThat(cluster.command(cluster.directory())
                        .run("namespace", "quota", namespace, "--keys=" + keys)
                        .exitCode())
                .isZero();
    }

    /** This version of Consul shows no datacenter in a service. */
    private String shown(ConsulHttp server) {
        return Stream.of("health/service/db", "health/service/web")
                .map(path -> server.get(server.equals(store) ? inNamespace(path) : path)
                        .comparable(json -> ConsulResponse.without(json, Set.of("Datacenter"))))
                .collect(Collectors.joining("\n"));
    }

    private static String web(String node, int port) {
        return "{'Node': '%s', 'Address': '127.0.1.2', 'Service': {'Service': 'web', 'Port': %d}}"
                .formatted(node, port);
    }

    private String inNamespace(String path) {
        return path + "?ns=" + namespace;
    }

    private void inSource(String path, String body) {
        put(consul.http(), path, body);
    }

    private void inStore(String path, String body) {
        put(store, inNamespace(path), body);
    }

    private static void put(ConsulHttp server, String path, String body) {
        ConsulResponse response = server.put(path, body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }
}
