package dev.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the mapping from Kubernetes endpoints to Store instances. */
class InstanceMappingTest {
    private final Service service = new ServiceBuilder()
            .withNewMetadata()
            .withNamespace("shop")
            .withName("web")
            .addToLabels(Labels.SYNC, Labels.TO_STORE)
            .endMetadata()
            .withNewSpec()
            .addNewPort()
            .withName("http")
            .withPort(80)
            .endPort()
            .endSpec()
            .withNewStatus()
            .withNewLoadBalancer()
            .addNewIngress()
            .withHostname("lb.example.com")
            .endIngress()
            .endLoadBalancer()
            .endStatus()
            .build();

    @Test
    void healthComesFromServingEvenIfTheEndpointIsReady() {
        assertThat(only(slice("http", false, false)).status()).isEqualTo(HealthStatus.HEALTH_STATUS_CRITICAL);
        InstanceMapping.Imported evicted = only(slice("http", true, true));
        assertThat(evicted.status()).isEqualTo(HealthStatus.HEALTH_STATUS_PASSING);
        assertThat(evicted.instance().getDraining()).isTrue();
    }

    @Test
    void endpointInTwoSlicesIsOneInstanceWithTheServicesPortFirst() {
        InstanceMapping.Imported merged = only(slice("admin", false, false), slice("http", true, false));
        assertThat(merged.status()).isEqualTo(HealthStatus.HEALTH_STATUS_PASSING);
        assertThat(merged.instance().getPortsList()).extracting(Port::getName).containsExactly("http", "admin");
    }

    @Test
    void loadBalancerReplacesThePods() {
        service.getMetadata().getAnnotations().put(Labels.ADDRESS, "load-balancer");
        Instance instance = only(slice("http", true, false)).instance();
        assertThat(instance.getAddress()).isEqualTo("lb.example.com");
        assertThat(instance.getPorts(0).getNumber()).isEqualTo(80);
    }

    @Test
    void exportedServiceIsNotImported() {
        assertThat(InstanceMapping.storeName(service)).isEqualTo("web-shop");
        service.getMetadata().getLabels().put(Labels.MANAGED_BY, Ownership.MANAGER);
        assertThat(InstanceMapping.storeName(service)).isEmpty();
    }

    private InstanceMapping.Imported only(EndpointSlice... slices) {
        var instances = InstanceMapping.map(service, List.of(slices), "east", new Problems());
        assertThat(instances).hasSize(1);
        return instances.values().iterator().next();
    }

    private static EndpointSlice slice(String port, boolean serving, boolean terminating) {
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withName(port)
                .endMetadata()
                .addNewPort()
                .withName(port)
                .withPort(8080)
                .endPort()
                .addNewEndpoint()
                .withAddresses("10.0.0.1")
                .withNewConditions(true, serving, terminating)
                .endEndpoint()
                .build();
    }
}
