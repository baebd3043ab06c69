package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.store.harness.Await;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the behavior of Kubernetes on Store that the other tests of this package rely on. */
class ControlPlaneIT {
    private final ControlPlane plane = ControlPlane.shared();
    private final String namespace = plane.createNamespace("plane");
    private final String services = "/api/v1/namespaces/" + namespace + "/services";

    @Test
    void endpointSlicesFollowThePods() {
        createService();

        plane.kubelet().runPod(namespace, "web-0", Map.of("app", "web"), "10.1.0.1", "east");
        awaitInSlices("\"zone\":\"east\"");
        plane.kubelet().terminate(namespace, "web-0");
        awaitInSlices("\"serving\":true,\"terminating\":true");
        plane.kubelet().setReady(namespace, "web-0", false);
        awaitInSlices("\"serving\":false");
        plane.kubelet().remove(namespace, "web-0");
        Await.until(Await.TIMEOUT, "no endpoint", () -> !slices().contains("10.1.0.1"));
    }

    @Test
    @Tag("long")
    void aWatchCannotResumeAfterARestart() {
        String version = createService()
                .getAsJsonObject("metadata")
                .get("resourceVersion")
                .getAsString();

        plane.restartApiServer();

        try (Stream<JsonObject> events = plane.api().watch(services + "?resourceVersion=" + version)) {
            assertThat(events.findFirst().orElseThrow().toString()).contains("\"code\":410");
        }
    }

    private JsonObject createService() {
        return plane.api().create(services, """
                {"metadata": {"name": "web"}, "spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]}}""");
    }

    private void awaitInSlices(String text) {
        Await.until(Await.TIMEOUT, text, () -> slices().contains(text));
    }

    private String slices() {
        return plane.api()
                .read("/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices")
                .toString();
    }
}
