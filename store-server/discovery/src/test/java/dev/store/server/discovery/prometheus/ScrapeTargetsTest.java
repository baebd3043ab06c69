package dev.store.server.discovery.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.server.testing.OneNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the targets that Prometheus' {@code http_sd} receives. Each test has its own namespace. */
class ScrapeTargetsTest extends OneNode {
    private final HttpClient client = HttpClient.newHttpClient();

    private String namespace() {
        return name().toLowerCase(Locale.ROOT);
    }

    private HttpResponse<String> get(String parameters) throws Exception {
        URI address = URI.create(
                "http://" + node().clientEndpoint() + "/sd/prometheus?namespace=" + namespace() + parameters);
        return client.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString());
    }

    private List<String> targets(String parameters) throws Exception {
        List<String> targets = new ArrayList<>();
        for (JsonNode group : new ObjectMapper().readTree(get(parameters).body())) {
            targets.add(group.at("/targets/0").asString());
        }
        return targets;
    }

    private void register(Instance.Builder instance, HealthStatus status) {
        instance.addChecks(Check.newBuilder()
                .setName("c")
                .setReported(ReportedCheck.getDefaultInstance())
                .setInitial(status));
        var _ = node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setNamespace(namespace())
                        .setInstance(instance)
                        .build());
    }

    private static Instance.Builder instance(String service, String address) {
        return Instance.newBuilder()
                .setService(service)
                .setNode("host")
                .setId(address)
                .setAddress(address)
                .addPorts(Port.newBuilder().setName("http").setNumber(8080));
    }

    @Test
    void allInstancesAreFoundOrThoseThatAreWanted() throws Exception {
        register(instance("web", "10.0.0.1").addTags("blue"), HealthStatus.HEALTH_STATUS_PASSING);
        register(instance("web", "10.0.0.2"), HealthStatus.HEALTH_STATUS_PASSING);
        register(instance("web", "10.0.0.3"), HealthStatus.HEALTH_STATUS_CRITICAL);
        register(instance("pay", "10.0.0.4").setDraining(true), HealthStatus.HEALTH_STATUS_PASSING);

        assertThat(targets("")).containsExactly("10.0.0.4:8080", "10.0.0.1:8080", "10.0.0.2:8080", "10.0.0.3:8080");
        assertThat(targets("&service=web")).hasSize(3);
        assertThat(targets("&service=web&passing=true")).containsExactly("10.0.0.1:8080", "10.0.0.2:8080");
        assertThat(targets("&tag=blue")).containsExactly("10.0.0.1:8080");
        assertThat(targets("&service=nobody")).isEmpty();
    }

    @Test
    void metadataSetsTheScrapeAddress() throws Exception {
        register(
                instance("web", "fd00::1")
                        .addPorts(Port.newBuilder().setName("admin").setNumber(9000))
                        .putMetadata("prometheus_port", "admin")
                        .putMetadata("prometheus_path", "/actuator/prometheus")
                        .putMetadata("team.name", "shop \"1\"")
                        .setVersion("2")
                        .addTags("blue"),
                HealthStatus.HEALTH_STATUS_PASSING);

        JsonNode group = new ObjectMapper().readTree(get("").body()).get(0);

        assertThat(group.at("/targets/0").asString()).isEqualTo("[fd00::1]:9000");
        JsonNode labels = group.get("labels");
        assertThat(labels.get("__metrics_path__").asString()).isEqualTo("/actuator/prometheus");
        assertThat(labels.has("__scheme__")).isFalse();
        assertThat(labels.get("__meta_store_service").asString()).isEqualTo("web");
        assertThat(labels.get("__meta_store_status").asString()).isEqualTo("passing");
        assertThat(labels.get("__meta_store_version").asString()).isEqualTo("2");
        assertThat(labels.get("__meta_store_tags").asString()).isEqualTo(",blue,");
        assertThat(labels.get("__meta_store_metadata_team_name").asString()).isEqualTo("shop \"1\"");
    }

    @Test
    void theMetricsPortIsFoundByItsName() {
        Instance.Builder web = instance("web", "10.0.0.1");
        assertThat(TargetGroups.target(web.build())).isEqualTo("10.0.0.1:8080");
        web.addPorts(Port.newBuilder().setName("metrics").setNumber(9100));
        assertThat(TargetGroups.target(web.build())).isEqualTo("10.0.0.1:9100");
        web.putMetadata("prometheus_port", "9200");
        assertThat(TargetGroups.target(web.build())).isEqualTo("10.0.0.1:9200");
        assertThat(TargetGroups.target(web.clearPorts().clearMetadata().build()))
                .isEqualTo("10.0.0.1");
    }

    @Test
    void aWrongParameterIsNamed() throws Exception {
        HttpResponse<String> misspelt = get("&servce=web");

        assertThat(misspelt.statusCode()).isEqualTo(400);
        assertThat(misspelt.body()).contains("parameter: servce (expected: one of namespace, passing, service, tag)");
        assertThat(get("&passing=maybe").body()).contains("passing: maybe (expected: true or false)");
        assertThat(get("&service=a%20b").statusCode()).isEqualTo(400);
    }
}
