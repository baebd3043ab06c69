package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.store.compat.clients.KubeApiServer;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.HarnessException;
import dev.store.harness.PeerProcess;
import dev.store.harness.Shell;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A real kube-apiserver and kube-controller-manager, with a one-node Store as their etcd. All tests of a JVM share one
 * control plane, and each creates its own namespaces. The logs are kept in {@code target/control-plane-*}.
 */
final class ControlPlane {
    /** The prefix of the containers' addresses. A node treats them as a network, but they exist only in the tests' namespace. */
    static final String POD_NETWORK = "10.35.0.";

    private static final String CONTROLLERS =
            "endpointslice,statefulset,deployment,replicaset,disruption,garbagecollector,namespace,serviceaccount";

    private static @Nullable ControlPlane shared;

    private final AtomicInteger namespaces = new AtomicInteger();
    private final Path directory;
    private final KubeApiServer api;
    private volatile PeerProcess controllers;

    private ControlPlane() throws IOException, GeneralSecurityException {
        requireOnlyLoopback();
        // On the loopback device, this makes every address of the subnet local.
        Shell.run("ip", "address", "replace", POD_NETWORK + "254/24", "dev", "lo");
        directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "control-plane-");
        Cluster storage = Cluster.create(1, Map.of());
        storage.nodes().get(0).useProductMemory();
        storage.nodes().get(0).start();
        StoreCommand.Result certificates = storage.command(directory)
                .shell("bin/store cert ca --dir . && bin/store cert node api --address 127.0.0.1 --dir .");
        assertThat(certificates.exitCode()).as(certificates.output()).isZero();
        storage.awaitReady(Await.TIMEOUT);
        api = new KubeApiServer(directory, List.of("--etcd-servers=http://" + storage.endpoints()));
        controllers = startControllers();
        Runtime.getRuntime().addShutdownHook(new Thread(this::kill, "control-plane-cleanup"));
    }

    /** The control plane of this JVM, which starts on first use and stops when the JVM exits. */
    static synchronized ControlPlane shared() {
        if (shared == null) {
            try {
                shared = new ControlPlane();
            } catch (IOException | GeneralSecurityException e) {
                throw new HarnessException("cannot start the control plane", e);
            }
        }
        return shared;
    }

    KubeApiServer api() {
        return api;
    }

    TestKubelet kubelet() {
        return new TestKubelet(api);
    }

    /** The certificate of the API server's CA. */
    Path ca() {
        return directory.resolve("ca.pem");
    }

    /** Creates a namespace that accepts pods, and returns its unique name. */
    String createNamespace(String prefix) {
        String name = prefix + "-" + namespaces.incrementAndGet();
        api.create("/api/v1/namespaces", named(name));
        ensureServiceAccount(name, "default");
        return name;
    }

    /** Issues a token, and creates the service account if necessary. The default audience is the API server. */
    String token(String namespace, String serviceAccount, String... audiences) {
        String request = new Gson().toJson(Map.of("spec", Map.of("audiences", List.of(audiences))));
        return api.create(ensureServiceAccount(namespace, serviceAccount) + "/token", request)
                .getAsJsonObject("status")
                .get("token")
                .getAsString();
    }

    Path kubeconfig(String namespace, String serviceAccount) {
        return writeKubeconfig(namespace, token(namespace, serviceAccount));
    }

    Path adminKubeconfig(String namespace) {
        return writeKubeconfig(namespace, api.adminToken());
    }

    /** Kills and starts the API server. Watches that resume from an earlier resource version get 410 Gone. */
    void restartApiServer() {
        stopApiServer();
        startApiServer();
    }

    void stopApiServer() {
        // The next watch cache then starts after the last event of every other resource.
        createNamespace("restart");
        kill();
    }

    /** Also restarts the controllers, which would otherwise back off for up to a minute. */
    void startApiServer() {
        kill();
        api.restart();
        controllers = startControllers();
    }

    /** Installs Istio's own definition of ServiceEntry, from the file that {@code ISTIO_CRDS} names. */
    void installServiceEntryCrd() {
        String name = "serviceentries.networking.istio.io";
        String file = System.getenv("ISTIO_CRDS");
        if (file == null) {
            throw new HarnessException("set ISTIO_CRDS to kubernetes/customresourcedefinitions.gen.yaml of istio/api");
        }
        try {
            String definition = Stream.of(Files.readString(Path.of(file)).split("(?m)^---$", -1))
                    .filter(document -> document.contains("name: " + name))
                    .findFirst()
                    .orElseThrow(() -> new HarnessException(file + " does not define " + name));
            api.apply("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + name, definition);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Await.until(
                Await.TIMEOUT,
                name,
                () -> api.get("/apis/networking.istio.io/v1/serviceentries").statusCode() == 200);
    }

    /** The tests use made-up pod addresses, which must not lead to real hosts. */
    static void requireOnlyLoopback() throws IOException {
        for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            if (!device.isLoopback()) {
                throw new HarnessException("found the network interface " + device.getName()
                        + " (expected: only loopback); select this test with -Dkubernetes.test instead of -Dit.test,"
                        + " or start its JVM with tests/compat/src/test/isolated/bin/java");
            }
        }
    }

    private PeerProcess startControllers() {
        List<String> command = List.of(
                Path.of(PeerProcess.program("kube-apiserver"))
                        .resolveSibling("kube-controller-manager")
                        .toString(),
                "--kubeconfig=" + adminKubeconfig("default"),
                "--controllers=" + CONTROLLERS,
                "--leader-elect=false",
                "--secure-port=0",
                "--kube-api-qps=500",
                "--kube-api-burst=500");
        return PeerProcess.start(command, Map.of(), directory.resolve("kube-controller-manager.log"));
    }

    private void kill() {
        controllers.close();
        api.close();
    }

    /** Returns the path of the service account. */
    private String ensureServiceAccount(String namespace, String name) {
        String accounts = "/api/v1/namespaces/" + namespace + "/serviceaccounts";
        assertThat(api.post(accounts, named(name)).statusCode()).as(accounts).isIn(201, 409);
        return accounts + "/" + name;
    }

    private Path writeKubeconfig(String namespace, String token) {
        try {
            return Files.writeString(Files.createTempFile(directory, "kubeconfig-", ".yaml"), """
                    apiVersion: v1
                    kind: Config
                    current-context: test
                    clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
                    users: [{name: test, user: {token: "%s"}}]
                    contexts: [{name: test, context: {cluster: test, user: test, namespace: "%s"}}]
                    """.formatted(
                            api.url(), ca(), token, namespace));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String named(String name) {
        return new Gson().toJson(Map.of("metadata", Map.of("name", name)));
    }
}
