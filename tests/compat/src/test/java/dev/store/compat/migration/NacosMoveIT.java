package dev.store.compat.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Ports;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Takes the steps of "Move from Nacos" in docs/guides/migration.md, and the way back. A second Store stands in for Nacos. Both enforce
 * access control, and the applications are calls of Nacos' HTTP API.
 */
@Timeout(900)
class NacosMoveIT {
    private static final String LOGIN = "--source-credential login.txt --token @mover.token";
    private static final String DUBBO = "a.Pay:1.0.0::provider:pay";
    private static final String PASSWORD = "only-for-tests";

    /** One of the two systems, as its applications see it. */
    private record Registry(Cluster cluster, int port) implements AutoCloseable {
        static Registry start(int port) {
            return new Registry(
                    Cluster.start(1, Map.of("cluster.name", "on-" + port, "nacos.listen", "127.0.0.1:" + port)), port);
        }

        /** Creates the applications' user, and the migration's token with the grants that the manual names. */
        void secure() {
            StoreCommand.Result result = cluster.command(cluster.directory()).shell("""
                    set -e
                    cat > setup.yaml <<END
                    roles:
                      mover: [{actions: [read, write], kind: configuration}]
                    END
                    bin/store setup apply setup.yaml --yes
                    bin/store token create mover --role mover > mover.token
                    echo %s | bin/store user add app --role administrator --password-stdin
                    echo %<s | bin/store login app --password-stdin
                    bin/store access mode enforce""".formatted(PASSWORD));
            assertThat(result.exitCode()).as(result.output()).isZero();
        }

        String call(String method, String path) {
            try {
                HttpURLConnection connection = (HttpURLConnection) URI.create(
                                "http://127.0.0.1:" + port + "/nacos/v1/" + path + "&username=app&password=" + PASSWORD)
                        .toURL()
                        .openConnection(Proxy.NO_PROXY);
                connection.setRequestMethod(method);
                return new String(connection.getInputStream().readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        String entry(String method, String dataId, String content) {
            return call(
                    method, "cs/configs?group=shop&dataId=" + dataId + "&content=" + URLEncoder.encode(content, UTF_8));
        }

        void instance(String method, int instancePort) {
            call(method, "ns/instance?serviceName=pay&ephemeral=true&ip=127.0.0.1&port=" + instancePort);
        }

        List<Integer> instances() {
            JsonObject list = JsonParser.parseString(call("GET", "ns/instance/list?serviceName=pay"))
                    .getAsJsonObject();
            return list.getAsJsonArray("hosts").asList().stream()
                    .map(host -> host.getAsJsonObject().get("port").getAsInt())
                    .sorted()
                    .toList();
        }

        @Override
        public void close() {
            cluster.close();
        }
    }

    @Test
    void aSystemMovesInStepsAndBack() throws IOException {
        int port = Ports.freeBlock(1_002);
        try (Registry nacos = Registry.start(port);
                Registry store = Registry.start(port + 1)) {
            nacos.secure();
            store.secure();
            Files.writeString(store.cluster.directory().resolve("login.txt"), "app:" + PASSWORD);
            MigrateCommand migrate = new MigrateCommand(store.cluster, "nacos", "127.0.0.1:" + port);
            List.of("shop.yaml", "pay.yaml", "old.yaml", DUBBO).forEach(name -> nacos.entry("POST", name, "a: 1"));

            assertThat(migrate.run(8, LOGIN + " --dry-run")).contains("4 missing in Store");
            moveWhileFollowing(migrate, nacos, store);
            assertThat(migrate.verified(LOGIN + " --allow-incomplete"))
                    .contains("same 3 entries", "1 changed in Store");
            assertThat(new MigrateCommand(store.cluster, "nacos", "127.0.0.1:" + store.port).run(2, LOGIN))
                    .contains("a member of this Store");

            goBack(migrate, nacos, store);
        }
    }

    private static void moveWhileFollowing(MigrateCommand migrate, Registry nacos, Registry store) {
        StoreCommand command = store.cluster.command(store.cluster.directory());
        File output = command.newOutput();
        Process following = command.start(output, migrate.arguments(LOGIN + " --follow"));
        try {
            NacosMigrationIT.await(following, output, "4 created");
            assertThat(store.entry("GET", DUBBO, "")).isEqualTo("a: 1");
            nacos.entry("POST", "shop.yaml", "a: 二");
            NacosMigrationIT.await(following, output, "1 updated");
            assertThat(store.entry("GET", "shop.yaml", "")).isEqualTo("a: 二");

            moveInstances(nacos, store);
            store.entry("POST", DUBBO, "a: moved");
            NacosMigrationIT.await(following, output, "--allow-incomplete");
            assertThat(following.onExit().join().exitValue())
                    .as(contentOf(output))
                    .isEqualTo(5);
        } finally {
            following.destroyForcibly();
        }
    }

    /** While half of the instances have moved, the callers in each system find their half. */
    private static void moveInstances(Registry from, Registry to) {
        from.instance("POST", 1);
        from.instance("POST", 2);
        from.instance("DELETE", 1);
        to.instance("POST", 1);
        awaitInstances(from, List.of(2));
        awaitInstances(to, List.of(1));
        from.instance("DELETE", 2);
        to.instance("POST", 2);
        awaitInstances(to, List.of(1, 2));
    }

    private static void awaitInstances(Registry registry, List<Integer> ports) {
        Await.until(
                Await.TIMEOUT,
                "the instances " + ports,
                () -> registry.instances().equals(ports));
    }

    private static void goBack(MigrateCommand migrate, Registry nacos, Registry store) {
        store.entry("POST", "pay.yaml", "a: 3");
        store.entry("POST", "new.yaml", "a: 4");
        store.entry("DELETE", "old.yaml", "");
        String compare = LOGIN + " --dry-run --content-only";
        assertThat(migrate.run(8, compare))
                .contains("shop/pay.yaml: other content", "shop/" + DUBBO, "shop/old.yaml: deleted", "shop/new.yaml")
                .doesNotContain("shop/shop.yaml");

        List.of("pay.yaml", "new.yaml", DUBBO).forEach(name -> nacos.entry("POST", name, store.entry("GET", name, "")));
        nacos.entry("DELETE", "old.yaml", "");
        assertThat(migrate.run(0, compare)).contains("no differences");
        moveInstances(store, nacos);
    }
}
