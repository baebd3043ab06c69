package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.store.harness.Distribution;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A real Prometheus that scrapes the proxies of one namespace, with the job from the configuration file that Store ships. */
final class Prometheus implements AutoCloseable {
    static final Path DEPLOY = Distribution.find().home().resolve("deploy");

    private final HttpClient client = HttpClient.newHttpClient();
    private final int port = Ports.free();
    private final PeerProcess process;

    Prometheus(SecuredMesh mesh) throws IOException {
        String shipped = Files.readString(DEPLOY.resolve("prometheus/prometheus-secure.yml"));
        String job = shipped.substring(shipped.indexOf("  - job_name: proxies"))
                .replace("127.0.0.1:7400", mesh.cluster().endpoint())
                .replace("/proxies", "/proxies?namespace=" + mesh.namespace());
        Path directory = mesh.directory();
        Files.writeString(
                directory.resolve("prometheus.yml"),
                "global: {scrape_interval: 1s}\nscrape_configs:\n" + job + "        refresh_interval: 1s\n");
        Files.writeString(directory.resolve("prometheus.token"), mesh.cluster().token());
        Files.copy(mesh.cluster().certificates().resolve("ca.pem"), directory.resolve("ca.pem"));
        process = PeerProcess.start(
                        List.of(
                                "prometheus",
                                "--config.file=prometheus.yml",
                                "--storage.tsdb.path=data",
                                "--web.listen-address=127.0.0.1:" + port),
                        Map.of(),
                        directory.resolve("prometheus.log"))
                .awaitReady(() -> RawHttp.get(port, "localhost", "/-/ready").status() == 200);
    }

    /** The current value of each series of a query. */
    List<Double> query(String query) {
        URI uri = URI.create(
                "http://127.0.0.1:" + port + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        HttpResponse<String> response = client.sendAsync(
                        HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body())
                .getAsJsonObject()
                .getAsJsonObject("data")
                .getAsJsonArray("result")
                .asList()
                .stream()
                .map(series ->
                        series.getAsJsonObject().getAsJsonArray("value").get(1).getAsDouble())
                .toList();
    }

    @Override
    public void close() {
        process.close();
    }
}
