package dev.store.compat.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.ClusterSpec;
import dev.store.harness.Node;
import dev.store.harness.Shell;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The cluster of one test class, with Nacos' ports and enforced access control. Each node and each application has a network namespace.
 * A test's applications are killed when it ends.
 */
final class NacosCluster implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    static final String PASSWORD = "only-for-tests";
    static final int DNS_PORT = 7403;
    private static final int PORT = 8848;

    private final int size;
    private final String setup;
    private final List<Application> applications = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // JUnit calls beforeAll first.
    private Cluster cluster;

    @SuppressWarnings("NullAway.Init")
    private StoreClient client;

    /** Takes the file of {@code store setup apply} that has the roles. */
    NacosCluster(int size, String setup) {
        this.size = size;
        this.setup = setup;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        Map<String, String> settings = Map.of("nacos.listen", "0.0.0.0:" + PORT, "dns.listen", "0.0.0.0:" + DNS_PORT);
        cluster = Cluster.start(new ClusterSpec(size, settings, true, false, false, false, List.of(), null));
        String token = AccessGrpc.newBlockingStub(cluster.leader().client().channel())
                .createToken(CreateTokenRequest.newBuilder()
                        .setName("administrator")
                        .addRoles("administrator")
                        .build())
                .getSecret();
        cluster.nodes().forEach(node -> node.useToken(token));
        client = StoreClient.builder()
                .endpoints(cluster.endpoints())
                .token(token)
                .insecurePlaintext()
                .timeout(Await.TIMEOUT)
                .build();
        Files.writeString(cluster.directory().resolve("setup.yaml"), setup);
        succeed("bin/store setup apply setup.yaml --yes && bin/store access mode enforce");
    }

    /** Creates a user that has only the role of the same name. */
    void addUser(String name) {
        succeed("echo %s | bin/store user add %s --role %s --password-stdin".formatted(PASSWORD, name, name));
    }

    static String host(Node node) {
        return node.clientAddress().getHostString();
    }

    Cluster cluster() {
        return cluster;
    }

    /** Store's own client, as an administrator. */
    StoreClient client() {
        return client;
    }

    /** Runs a shell command in the cluster's directory, as an administrator. */
    StoreCommand.Result shell(String line) {
        return cluster.command(cluster.directory()).shell("export STORE_INSECURE_PLAINTEXT=true; " + line);
    }

    String succeed(String line) {
        StoreCommand.Result result = shell(line);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** The addresses of all nodes, as Nacos' clients take them. */
    String servers() {
        return cluster.nodes().stream().map(node -> host(node) + ":" + PORT).collect(Collectors.joining(","));
    }

    Application start(String user, List<String> program) throws IOException {
        Path home = Files.createTempDirectory(cluster.directory(), "application-");
        Application application = new Application(
                cluster.namespaces().orElseThrow().placeClient(),
                home,
                program,
                Map.of("SERVERS", servers(), "USERNAME", user, "PASSWORD", PASSWORD));
        applications.add(application);
        return application;
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        for (Application application : applications) {
            application.close();
        }
        if (context.getExecutionException().isPresent()) {
            Path saved = Files.createTempDirectory(
                    Path.of("target"),
                    "nacos-" + context.getRequiredTestMethod().getName() + "-");
            cluster.saveLogs(saved);
            for (Application application : applications) {
                Shell.run("cp", "-R", application.home().toString(), saved + "/" + application.address());
            }
        }
        applications.clear();
        cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(Node::start);
        cluster.awaitReady(Await.TIMEOUT);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        try (Cluster _ = cluster;
                StoreClient _ = client) {
            // Either is null if the start has failed.
        }
    }
}
