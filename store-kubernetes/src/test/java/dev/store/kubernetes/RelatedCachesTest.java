package dev.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the caches of pods stop, against a server that never responds. */
class RelatedCachesTest {
    @Test
    void theCacheOfANamespaceStopsWithItsLastService(@TempDir Path directory) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            SyncOptions options = new SyncOptions();
            options.kubeconfig = Files.writeString(directory.resolve("config"), """
                    current-context: a
                    clusters: [{name: a, cluster: {server: "http://127.0.0.1:%d"}}]
                    contexts: [{name: a, context: {cluster: a}}]
                    """.formatted(server.getLocalPort()));
            try (KubernetesConnection connection = KubernetesConnection.open(options);
                    RelatedCaches caches = new RelatedCaches(connection.client(), name -> {})) {
                Service stable = service("stable", "web");
                for (Service service : List.of(stable, service("preview", "web"), service("preview", "api"))) {
                    assertThat(caches.of(service, new Problems())).isEmpty();
                }

                caches.releaseUnused("web", List.of(stable));
                assertThat(caches.size()).isEqualTo(2);
                caches.releaseUnused("api", List.of());
                assertThat(caches.size()).isEqualTo(1);
                caches.releaseUnused("web", List.of());
                assertThat(caches.size()).isZero();
            }
        }
    }

    private static Service service(String namespace, String name) {
        return new ServiceBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name)
                .addToLabels(Labels.SYNC, "true")
                .addToAnnotations(Labels.SERVICE, name)
                .addToAnnotations(Labels.VERSION_LABEL, "version")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();
    }
}
