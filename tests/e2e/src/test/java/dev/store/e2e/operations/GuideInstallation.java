package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.S3Server;
import dev.store.harness.StoreCommand;
import dev.store.harness.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sets up a cluster as docs/operations/install.md of 0.4.0 does: ports on the network, required TLS, a master key, an encrypted backup
 * in a bucket and an audit log. That page enforces access control after the first start, and sets no {@code access.root-password-file}.
 */
final class GuideInstallation implements AutoCloseable {
    static final String ADMINISTRATOR = "admin";
    static final String PASSWORD = "correct horse";

    private final Cluster cluster;
    private final S3Server bucket;

    /** Writes the settings of nodes that have not started yet. */
    GuideInstallation(Cluster cluster) throws IOException {
        this.cluster = cluster;
        Path directory = cluster.directory();
        run("bin/store config key add master.key && bin/store config key add backup.key");
        Map<String, String> settings = new HashMap<>(TlsConfig.settings());
        bucket = new S3Server(directory.resolve("s3"));
        settings.putAll(bucket.settings());
        settings.put("cluster.name", "production");
        settings.put("cluster.founding", "all");
        settings.put("secrets.key-file", directory.resolve("master.key").toString());
        settings.put("backup.key-file", directory.resolve("backup.key").toString());
        for (Node node : cluster.nodes()) {
            settings.forEach(node::set);
            node.set("audit.file", node.log().resolveSibling("audit.log").toString());
            listenOnAllAddresses(node);
        }
    }

    /** A node treats the wildcard address like any address of the network, although the tests reach it on loopback. */
    static void listenOnAllAddresses(Node node) {
        for (String port : List.of("client.listen", "raft.listen")) {
            node.set(port, node.setting(port).replace("127.0.0.1", "0.0.0.0"));
        }
    }

    /** The steps after the first start. The clients of the harness then act as an administrator. */
    void secure() {
        cluster.nodes().forEach(node -> node.set("cluster.founding", "never"));
        run("echo '%s' | bin/store user add %s --role administrator --password-stdin"
                .formatted(PASSWORD, ADMINISTRATOR));
        String token = createToken("tests", "--role administrator");
        cluster.nodes().forEach(node -> node.useToken(token));
        run("bin/store access mode enforce");
        run("bin/store config publish vault/password before-the-upgrade --secret");
    }

    /** The variables of an application that is no administrator. */
    Map<String, String> applicationEnvironment() {
        Map<String, String> environment = new HashMap<>(cluster.environment());
        environment.put("STORE_TOKEN", createToken("application", "--role writer --role operator"));
        return environment;
    }

    /** Checks that the cluster is still secured, and that its secret and its backup can be read. */
    void verify() {
        StoreCommand.Result anonymous =
                cluster.command(cluster.directory()).shell("env -u STORE_TOKEN bin/store get level");
        assertThat(anonymous.exitCode()).as(anonymous.output()).isEqualTo(7);
        assertThat(run("bin/store config get vault/password")).contains("before-the-upgrade");
        run("bin/store backup now && bin/store backup verify --max-age 1h --config "
                + cluster.leader().settingsFile());
    }

    @Override
    public void close() {
        bucket.close();
    }

    private String createToken(String name, String roles) {
        return run("bin/store token create " + name + " " + roles + " > token && cat token")
                .lines()
                .toList()
                .getLast();
    }

    private String run(String line) {
        StoreCommand.Result result = cluster.command(cluster.directory()).shell(line);
        assertThat(result.exitCode()).as("%s: %s", line, result.output()).isZero();
        return result.output();
    }
}
