package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a cluster whose leader has all protocol adapters switched off, while the other member serves them. */
class AdapterSwitchesIT {
    private static final Pattern ADAPTER_CLASS = Pattern.compile(
            " (org.xbill|dev.store.server.(consul|dns|etcd|eureka|zookeeper|mesh.xds|node.console))[.]");
    private static final String ALL_OFF =
            "\nadapters: {json: false, etcd: false, consul: false, spring: false, eureka: false, dns: false, xds: false,"
                    + " zookeeper: false}\n";
    private static final Map<String, String> ADAPTERS_BY_PATH = Map.of(
            "/ui/", "json",
            "/api/v1/kv/get", "json",
            "/v3/kv/range", "etcd",
            "/v1/kv/kept", "consul",
            "/spring/shop/default", "spring",
            "/eureka/apps", "eureka",
            "/api/v1/xds/list-clients", "xds",
            "/api/v1/znodes/get", "zookeeper",
            "/sd/prometheus/proxies", "xds");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int without = StoreCommand.freeBasePort();
    private final int with = without + 10;

    @TempDir
    Path directory;

    @Test
    void disabledAdaptersAreNotLoadedAndKeepTheirData() throws IOException {
        try {
            store(with, "cluster start --nodes 2 --wait 5m --base-port " + without);
            assertThat(request(without, "PUT", "/v1/kv/kept", "value")).startsWith("200");
            Path config = directory.resolve("cluster/node1/store.yaml");
            String defaults = Files.readString(config);
            Files.writeString(config, defaults + ALL_OFF);
            Path classes = restart("off.log");
            Await.until(
                    Await.TIMEOUT,
                    "node1 to lead",
                    () -> shell(with, "bin/store member transfer-leader node1").exitCode() == 0);

            clientsAreToldWhichSettingToChange();
            aRolloutDoesNotWaitForTheMember();
            aFailedCheckStillInvalidatesItsSession();
            store(without, "status");
            assertThat(request(without, "GET", "/metrics", ""))
                    .startsWith("200")
                    .contains("process_resident_memory_bytes");
            new DatagramSocket(without + 3, InetAddress.getLoopbackAddress()).close();
            assertThat(Files.readAllLines(classes))
                    .anyMatch(line -> line.contains(".ConsulAdapter "))
                    .filteredOn(line -> ADAPTER_CLASS.matcher(line).find())
                    .as("the classes of adapters, except for their switches, settings and refusals")
                    .allMatch(line -> line.matches(".*(Adapter|Settings|DisabledXds)[ $].*"));

            Files.writeString(config, defaults);
            assertThat(restart("on.log")).content().contains(" dev.store.server.consul.kv.");
            Await.until(
                    Await.TIMEOUT,
                    "the stored value",
                    () -> request(without, "GET", "/v1/kv/kept?raw", "").equals("200 value"));
        } finally {
            store(with, "cluster destroy --yes");
        }
    }

    private void clientsAreToldWhichSettingToChange() {
        ADAPTERS_BY_PATH.forEach((path, adapter) ->
                assertThat(request(without, "GET", path, "")).startsWith("501").contains("set adapters." + adapter));
        assertThat(shell(without, "ETCDCTL_API=3 etcdctl --endpoints $STORE_ENDPOINTS --command-timeout 1m get kept")
                        .output())
                .contains("Unimplemented", "set adapters.etcd");
        assertThat(shell(without, "bin/store xds clients").output())
                .contains("set adapters.xds")
                .doesNotContain("client port");
    }

    private void aRolloutDoesNotWaitForTheMember() throws IOException {
        Files.writeString(directory.resolve("shop.yaml"), "service: shop\ntimeout: 1s\n");
        assertThat(shell(without, "bin/store traffic apply -f shop.yaml --wait").output())
                .contains("set adapters.xds");
        assertThat(store(with, "traffic apply -f shop.yaml --wait -o json")).contains("no_clients");
        Await.until(
                Await.TIMEOUT,
                "a list without silent members",
                () -> !store(with, "xds clients").contains("node1"));
    }

    /** The check fails by its TTL, so no Consul request makes a member examine the session. */
    private void aFailedCheckStillInvalidatesItsSession() {
        Await.until(Await.TIMEOUT, "a session before its check expires", () -> {
            request(
                    with,
                    "PUT",
                    "/v1/agent/service/register",
                    "{\"Name\":\"web\",\"Check\":{\"TTL\":\"3s\",\"Status\":\"passing\"}}");
            request(with, "PUT", "/v1/agent/check/pass/service:web", "");
            return request(with, "PUT", "/v1/session/create", "{\"Checks\":[\"service:web\"]}")
                    .startsWith("200");
        });
        Await.until(
                Await.TIMEOUT,
                "the invalidation",
                () -> request(with, "GET", "/v1/session/list", "").equals("200 []"));
    }

    /** Restarts the first node, and returns the log of the classes that it loads. */
    private Path restart(String log) {
        Path classes = directory.resolve(log);
        // With -Xshare, the launcher adds no class archive. Java 25 would load all classes of the archive.
        StoreCommand.Result result = shell(
                with,
                "STORE_SERVER_JVM_OPTS='-Xshare:auto -Xmx256m -XX:+UseSerialGC -Xlog:class+load:file=" + classes
                        + "' bin/store cluster restart 1 --wait 5m");
        assertThat(result.exitCode()).as(result.output()).isZero();
        return classes;
    }

    private String store(int port, String arguments) {
        StoreCommand.Result result = shell(port, "bin/store " + arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private StoreCommand.Result shell(int port, String line) {
        Map<String, String> environment =
                Map.of("STORE_ENDPOINTS", "127.0.0.1:" + port, "STORE_LOCAL_DIR", directory + "/cluster");
        try {
            return new StoreCommand(Distribution.find(), Files.createTempDirectory(directory, "command"), environment)
                    .shell("cd .. && " + line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the status and the body of the response. */
    private String request(int port, String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(Await.TIMEOUT)
                .build();
        HttpResponse<String> response =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        return response.statusCode() + " " + response.body().strip();
    }
}
