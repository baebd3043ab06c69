package dev.store.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.ExternalCommand;
import dev.store.harness.ExternalCommand.Result;
import dev.store.harness.ExternalCommand.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The secured servers and the commands of {@link MigrationIT}. */
abstract class MigrationFixture {
    static Path directory;
    static Servers servers;
    static ExternalCommand store;
    static String administrator;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        servers = new Servers(directory);
        store = new ExternalCommand(
                List.of(Distribution.find().command().toString()),
                directory,
                Map.of(
                        "STORE_ENDPOINTS",
                        "127.0.0.1:" + servers.store,
                        "STORE_TIMEOUT",
                        "60s",
                        "STORE_CONFIG",
                        directory.resolve("contexts.yaml").toString()));
        servers.start();
        administrator = createToken("administrator");
        run(0, "role add narrow");
        run(0, "role grant narrow read,write -n migrations");
        run(0, "role grant narrow read,write etcd/narrow/ --prefix");
        createToken("narrow");
        run(0, "access mode enforce --token @administrator");
        Files.writeString(directory.resolve("etcd-user"), "\ufeffreader:secret\r\n");
        Files.writeString(directory.resolve("zookeeper-user"), "app:secret\n");
        Files.writeString(directory.resolve("wrong"), "reader:wrong");
        createConsulUser();
    }

    static void createConsulUser() throws IOException {
        createConsulToken("consul-user", "session_prefix \\\"\\\" {policy = \\\"read\\\"}");
    }

    /** Saves a token that may read the keys in a file of this name. */
    static void createConsulToken(String name, String moreRules) throws IOException {
        ConsulClient consul = new ConsulClient(servers.consul, "root");
        String policy = consul.create("acl/policy", """
                {"Name": "%s", "Rules": "key_prefix \\"consul/\\" {policy = \\"read\\"} %s"}
                """.formatted(name, moreRules), "ID");
        Files.writeString(
                directory.resolve(name),
                consul.create("acl/token", "{\"Policies\": [{\"ID\": \"" + policy + "\"}]}", "SecretID"));
    }

    @AfterAll
    static void stop() {
        store.close();
        servers.close();
    }

    static Client source(String system) {
        return switch (system) {
            case "etcd" -> new EtcdClient(servers.etcd).asRoot();
            case "consul" -> new ConsulClient(servers.consul, "root");
            default -> new ZooKeeperClient(servers.zooKeeper, "app:secret");
        };
    }

    static Client target(String system) {
        return switch (system) {
            case "etcd" -> new EtcdClient(servers.store).withToken(administrator);
            case "consul" -> new ConsulClient(servers.store, administrator);
            default -> new ZooKeeperClient(servers.storeZooKeeper, "store-token:" + administrator);
        };
    }

    /** Writes numbered entries, and returns their prefix. */
    static String fill(String system, Client source, String name, int count) {
        String parent = (system.equals("zookeeper") ? "" : system) + "/" + name;
        source.put(parent, "parent");
        IntStream.range(0, count).forEach(i -> source.put(parent + "/" + i, "value"));
        return parent + "/";
    }

    static Running follow(String command) {
        Running migration = store.start(Servers.words(command + " --follow"));
        await(migration, () -> migration.printed().contains("waiting for changes"));
        return migration;
    }

    static String migrate(String system, String prefix) {
        return migrate(
                system,
                system.equals("etcd") ? servers.etcd : system.equals("consul") ? servers.consul : servers.zooKeeper,
                prefix);
    }

    static String migrate(String system, int port, String prefix) {
        return "migrate from %s 127.0.0.1:%d --prefix %s --token @administrator --source-credential %s-user"
                        .formatted(system, port, prefix, system)
                + (system.equals("zookeeper") ? " --target 127.0.0.1:" + servers.storeZooKeeper : "");
    }

    static void awaitEqual(Running migration, Client source, Client target, String prefix) {
        Map<String, String> expected = source.read(prefix);
        await(migration, () -> target.read(prefix).equals(expected));
    }

    static void await(Running migration, BooleanSupplier done) {
        Await.until(
                Await.TIMEOUT,
                "progress of the migration",
                () -> !migration.process().isAlive() || done.getAsBoolean());
        assertThat(migration.process().isAlive()).as(migration.printed()).isTrue();
    }

    /** Creates a token with one role, and saves it in a file of that name. */
    static String createToken(String role) throws IOException {
        String token = run(0, "token create " + role + " --role " + role)
                .lines()
                .filter(line -> line.matches("\\S+"))
                .findFirst()
                .orElseThrow();
        Files.writeString(directory.resolve(role), token);
        return token;
    }

    static String run(int exitCode, String command) {
        Result result = store.run(Servers.words(command));
        assertThat(result.exitCode()).as("%s: %s", command, result.output()).isEqualTo(exitCode);
        return result.output();
    }
}
