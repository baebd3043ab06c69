package dev.store.server.discovery.prometheus;

import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_CRITICAL;
import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_PASSING;
import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.server.testing.OneNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the JSON that an autoscaler receives. Each test has its own namespace. */
class AutoscalingRouteTest extends OneNode {
    private final HttpClient client = HttpClient.newHttpClient();
    private int registered;

    @Test
    void theSumOmitsCriticalInstances() throws Exception {
        register(withQueue("0.1").addTags("blue"), HEALTH_STATUS_PASSING);
        register(withQueue("0.2"), HEALTH_STATUS_WARNING);
        register(withQueue(" 1e1 ").setDraining(true), HEALTH_STATUS_PASSING);
        register(withQueue("500"), HEALTH_STATUS_CRITICAL);

        assertThat(get("service=web&sum=queue", 200)).isEqualToIgnoringWhitespace("""
                {"instances": 4, "available": 2, "passing": 2, "warning": 1, "critical": 1, "draining": 1,
                 "sum": 10.3, "summed": 3, "skipped": 0}""");
        assertThat(get("service=web&tag=blue", 200))
                .contains("\"instances\":1,")
                .doesNotContain("sum");
    }

    @Test
    void aServiceWithoutInstancesHasZeros() throws Exception {
        assertThat(get("service=web&sum=queue", 200)).contains("\"available\":0,", "\"sum\":0,");
    }

    @Test
    void valuesThatAreNotNumbersAreSkipped() throws Exception {
        for (String value : List.of("100", "", "many", "NaN", "Infinity", "1,5", "1e999999999", "9".repeat(400))) {
            register(withQueue(value), HEALTH_STATUS_PASSING);
        }
        register(Instance.newBuilder(), HEALTH_STATUS_PASSING);

        assertThat(get("service=web&sum=queue", 200)).contains("\"sum\":100,\"summed\":1,\"skipped\":8");
    }

    @Test
    @Tag("full")
    void instancesBeyondOneResponseAreCounted() throws Exception {
        for (int i = 0; i < 100; i++) {
            Instance.Builder large = withQueue("2");
            for (int entry = 0; entry < 15; entry++) {
                large.putMetadata("padding" + entry, "x".repeat(4_000));
            }
            register(large, HEALTH_STATUS_PASSING);
        }

        assertThat(get("service=web&sum=queue", 200)).contains("\"instances\":100,", "\"sum\":200,");
    }

    @Test
    void aWrongParameterIsNamed() throws Exception {
        assertThat(get("servce=web", 400)).contains("servce", "one of namespace, service, sum, tag");
        assertThat(get("sum=queue", 400)).contains("service: missing");
        assertThat(get("service=a&service=b", 400)).contains("service: several values");
        assertThat(get("service=a%20b", 400)).contains("service");
    }

    private String namespace() {
        return name().toLowerCase(Locale.ROOT);
    }

    private String get(String query, int status) throws Exception {
        URI uri =
                URI.create("http://" + node().clientEndpoint() + "/autoscaling?namespace=" + namespace() + "&" + query);
        HttpResponse<String> response = client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return response.body();
    }

    private static Instance.Builder withQueue(String length) {
        return Instance.newBuilder().putMetadata("queue", length);
    }

    private void register(Instance.Builder instance, HealthStatus status) {
        instance.setService("web")
                .setNode("host")
                .setId("i" + registered++)
                .setAddress("192.0.2.1")
                .addChecks(Check.newBuilder()
                        .setName("c")
                        .setReported(ReportedCheck.getDefaultInstance())
                        .setInitial(status));
        var _ = node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setNamespace(namespace())
                        .setInstance(instance)
                        .build());
    }
}
