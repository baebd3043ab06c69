package dev.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressServiceBackend;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceBackendPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    void anInvalidAnnotationIsLeftOutUnlessItDecidesWhereCallsGo() {
        ImportSettings settings = new ImportSettings(service);
        Service heavy = settings.with(Map.of(Labels.SERVICE, "zed", Labels.WEIGHT, "x", Labels.TAGS, "a"));

        assertThat(new ImportSettings(heavy).withoutInvalid())
                .contains(settings.with(Map.of(Labels.SERVICE, "zed", Labels.TAGS, "a")));
        assertThat(List.of(Labels.SERVICE, Labels.ADDRESS, Labels.PORT))
                .allMatch(name -> new ImportSettings(settings.with(Map.of(name, "a b")))
                        .withoutInvalid()
                        .isEmpty());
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

    @Test
    void portWithoutAnAppProtocolHasThatOfItsName() {
        Map.of("grpc", "grpc", "https", "https", "http2-api", "http2", "sql", "tcp")
                .forEach((name, protocol) -> assertThat(only(slice(name, true, false))
                                .instance()
                                .getPorts(0)
                                .getProtocol())
                        .isEqualTo(protocol));
    }

    @Test
    void dualStackPodIsOneInstance() {
        EndpointSlice v4 = slice("http", true, false);
        v4.setAddressType("IPv4");
        EndpointSlice v6 = slice("http", true, false);
        v6.setAddressType("IPv6");
        v6.getEndpoints().get(0).setAddresses(List.of("fd00::1"));
        service.getSpec().setIpFamilies(List.of("IPv6", "IPv4"));
        assertThat(only(v4, v6).instance().getAddress()).isEqualTo("fd00::1");

        service.getMetadata().getAnnotations().put(Labels.IP_FAMILY, "IPv4");
        assertThat(only(v4, v6).instance().getAddress()).isEqualTo("10.0.0.1");

        service.getMetadata().getAnnotations().put(Labels.IP_FAMILY, "both");
        assertThat(InstanceMapping.map(service, List.of(v4, v6), RelatedObjects.NONE, "east", new Problems()))
                .hasSize(2);

        service.getMetadata().getAnnotations().put(Labels.ADDRESS, "node-port");
        Node node = new NodeBuilder()
                .withNewStatus()
                .addNewAddress("10.1.0.1", "InternalIP")
                .addNewAddress("fd01::1", "InternalIP")
                .endStatus()
                .build();
        RelatedObjects related = new RelatedObjects(name -> Optional.empty(), name -> Optional.of(node), List.of());
        assertThat(InstanceMapping.map(service, List.of(v4, v6), related, "east", new Problems())
                        .values())
                .extracting(each -> each.instance().getAddress())
                .containsExactly("10.1.0.1", "fd01::1");
    }

    @Test
    void ingressMustLeadToTheChosenPort() {
        List<IngressServiceBackend> backends = List.of(
                new IngressServiceBackend("web", new ServiceBackendPort("http", null)),
                new IngressServiceBackend("web", new ServiceBackendPort(null, 80)),
                new IngressServiceBackend("web", new ServiceBackendPort("metrics", null)));
        ImportSettings settings = new ImportSettings(service);
        assertThat(backends).allMatch(settings::isBackend);
        service.getMetadata().getAnnotations().put(Labels.PORT, "http");
        assertThat(backends.stream().map(settings::isBackend)).containsExactly(true, true, false);
    }

    @Test
    void mistypedAnnotationIsOnlyAWarning() {
        service.getMetadata()
                .setAnnotations(Map.of(
                        "store.dev/adress", "pod", Labels.PRUNE, "yes", "store.dev/meta-a", "b", Labels.TAGS, "a"));
        Problems problems = new Problems();
        Labels.warnOfIgnored(service, problems);
        assertThat(problems.all()).hasSize(2);
        assertThat(problems.needsRetry()).isFalse();
    }

    @Test
    void invalidAnnotationIsNamed() {
        Map.of(
                        Labels.ADDRESS,
                        "node-port",
                        Labels.IP_FAMILY,
                        "6",
                        Labels.PORT,
                        "grpc",
                        Labels.WEIGHT,
                        "0",
                        Labels.VERSION_LABEL,
                        "a b",
                        Labels.META_PREFIX + Ownership.CLUSTER_METADATA,
                        "west")
                .forEach((name, value) -> {
                    service.getMetadata().setAnnotations(Map.of(name, value));
                    assertThat(new ImportSettings(service).mistake().orElseThrow())
                            .contains(name);
                });
    }

    private InstanceMapping.Imported only(EndpointSlice... slices) {
        var instances = InstanceMapping.map(service, List.of(slices), RelatedObjects.NONE, "east", new Problems());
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
