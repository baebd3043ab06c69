package dev.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ResolveResponse;
import dev.store.seeds.Cases;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the mappings from Store instances to EndpointSlices and ServiceEntry objects. */
class ExportMappingTest {
    private static final Ownership OWNERSHIP = new Ownership("east", "default", "shop");

    private final ResolveResponse.Builder source = ResolveResponse.newBuilder();
    private final Problems problems = new Problems();
    private final SyncOptions options = new SyncOptions();

    @Test
    void unusableAddressesAreReportedAndLeftOut() {
        Stream.of("127.0.0.1", "::1", "0.0.0.0", "fe80::1", "db.example.com", "010.0.0.1", "FD00:0::1")
                .forEach(address -> add(address, 80));
        assertThat(select(false)).extracting(ExportedInstance::address).containsExactly("fd00::1");
        assertThat(problems.all()).hasSize(6);
    }

    @Test
    void slicesAreSplitByPortsFamilyAndSize() {
        addMany(1_001);
        add("10.9.0.1", 81);
        add("fd00::1", 80);
        List<EndpointSlice> slices = SliceMapping.slices(service(null), select(false), OWNERSHIP);
        assertThat(slices)
                .extracting(slice ->
                        slice.getAddressType() + " " + slice.getEndpoints().size())
                .containsExactly("IPv4 1000", "IPv4 1", "IPv4 1", "IPv6 1");
        assertThat(slices).extracting(slice -> slice.getMetadata().getName()).doesNotHaveDuplicates();
    }

    @Test
    void servicePortKeepsItsNumberWhenInstancesChange() {
        add("10.0.0.1", 8080);
        Service first = service(null);
        source.clear();
        add("10.0.0.2", 9090);
        assertThat(service(first).getSpec().getPorts())
                .extracting(ServicePort::getPort)
                .containsExactly(8080);
    }

    @Test
    void defaultPortKeepsItsNumbersWhenItIsRenamed() {
        Port.Builder port =
                add("10.0.0.1", 8080).getInstanceBuilder().getPortsBuilder(0).setName("http");
        Service edited = service(null);
        edited.getSpec().getPorts().get(0).setPort(80);
        edited.getSpec().getPorts().get(0).setNodePort(30080);
        port.setName("web");
        assertThat(service(edited).getSpec().getPorts())
                .extracting(each -> each.getName() + ":" + each.getPort() + ":" + each.getNodePort())
                .containsExactly("web:80:30080");
    }

    @Test
    void portThatReachesHttpAndGrpcHasNoAppProtocol() {
        add("10.0.0.1", 80).getInstanceBuilder().getPortsBuilder(0).setProtocol("grpc");
        Service before = service(null);
        assertThat(before.getSpec().getPorts().get(0).getAppProtocol()).isEqualTo("grpc");
        add("10.0.0.2", 81).getInstanceBuilder().getPortsBuilder(0).setName("http");
        assertThat(service(before).getSpec().getPorts().get(0).getAppProtocol()).isNull();
    }

    @Test
    void addedFirstPortStaysWhenTheNameDefaultBecomesFree() {
        add("10.0.0.1", 80).getInstanceBuilder().getPortsBuilder(0).setName("http");
        Instance.Builder other = add("10.0.0.2", 90).getInstanceBuilder();
        other.getPortsBuilder(0).setName("grpc");
        other.addPortsBuilder().setName("default").setNumber(99);
        Service before = service(null);
        other.removePorts(1);
        assertThat(service(before).getSpec().getPorts().get(0))
                .isEqualTo(before.getSpec().getPorts().get(0));
    }

    @Test
    void criticalInstanceIsReadyOnlyUnderProtection() {
        add("10.0.0.1", 80).setStatus(HealthStatus.HEALTH_STATUS_CRITICAL);
        assertThat(select(false).get(0).ready()).isFalse();
        source.setProtected(true);
        assertThat(select(false).get(0).ready()).isTrue();
    }

    @Test
    void serviceEntryIsCutAtTheLimitOfIstio() {
        addMany(4_097);
        options.meshInternal = true;
        Map<String, Object> spec = entry(Map.of());
        assertThat(spec).containsEntry("resolution", "STATIC").containsEntry("location", "MESH_INTERNAL");
        assertThat((List<?>) spec.get("endpoints")).hasSize(4_096);
        assertThat(problems.all().keySet()).extracting(Problems.Problem::reason).containsExactly("TooManyEndpoints");
    }

    @Test
    void unnamedAndNamedPortsShareThePortThatCallersUse() {
        for (List<String> names : List.of(List.of("", "http"), List.of("http", ""), List.of("web", "http"))) {
            source.clear();
            add("10.0.0.1", 8080).getInstanceBuilder().getPortsBuilder(0).setName(names.get(0));
            Service before = service(null);
            add("10.0.0.2", 8080).getInstanceBuilder().getPortsBuilder(0).setName(names.get(1));

            assertThat(service(before)).isEqualTo(before);
            assertThat(service(null).getSpec().getPorts())
                    .extracting(ServicePort::getPort)
                    .containsExactly(8080);
            assertThat(problems.all()).isEmpty();
        }
    }

    @Test
    void mappingIsStableAndItsFirstPortReachesEveryFirstPort() {
        Cases.run(100, random -> {
            Service current = null;
            for (int step = 0; step < 4; step++) {
                source.clear();
                for (int i = random.nextInt(4); i >= 0; i--) {
                    List<String> names = new ArrayList<>(List.of("", "http", "HTTP", "grpc", "default", "default-2"));
                    Collections.shuffle(names, random);
                    Instance.Builder instance =
                            add("10.0.0." + i, 1).getInstanceBuilder().clearPorts();
                    names.subList(0, 1 + random.nextInt(3))
                            .forEach(name ->
                                    instance.addPortsBuilder().setName(name).setNumber(65_533 + random.nextInt(3)));
                }
                current = service(current);
                assertThat(service(current).getSpec().getPorts())
                        .isEqualTo(current.getSpec().getPorts());
                assertThat(entry(entry(Map.of()))).isEqualTo(entry(Map.of()));
                assertThat(current.getSpec().getPorts())
                        .extracting(ServicePort::getPort)
                        .doesNotHaveDuplicates()
                        .allMatch(number -> number >= 1 && number <= 65_535);
                String first = current.getSpec().getPorts().get(0).getName();
                assertThat(SliceMapping.slices(current, select(false), OWNERSHIP).stream()
                                .flatMap(slice -> slice.getPorts().stream()
                                        .filter(port -> port.getName().equals(first))
                                        .flatMap(port -> slice.getEndpoints().stream()
                                                .map(endpoint ->
                                                        endpoint.getAddresses().get(0) + ":" + port.getPort()))))
                        .containsExactlyInAnyOrderElementsOf(source.getInstancesList().stream()
                                .map(InstanceState::getInstance)
                                .map(instance -> instance.getAddress() + ":"
                                        + instance.getPorts(0).getNumber())
                                .toList());
            }
        });
    }

    @Test
    void serviceEntryKeepsTheFieldsOfItsUser() {
        add("10.0.0.1", 5432);
        assertThat(ServiceEntryMapping.capturesOtherTraffic(entry(Map.of()))).isTrue();
        Map<String, Object> edited = Map.of(
                "addresses",
                List.of("240.1.0.1"),
                "exportTo",
                List.of("shop"),
                "hosts",
                List.of("db.default.store", "db.example"),
                "ports",
                List.of(Map.of("name", "default", "number", 1, "protocol", "MySQL", "targetPort", 2)));
        assertThat(entry(edited)).containsAllEntriesOf(edited);
        assertThat(ServiceEntryMapping.capturesOtherTraffic(entry(edited))).isFalse();

        options.istioExportTo = List.of(".");
        options.istioHostSuffix = "store.internal";
        assertThat(entry(edited))
                .containsEntry("exportTo", List.of("."))
                .containsEntry("hosts", List.of("db.default.store.internal", "db.example"));
    }

    @Test
    void serviceEntryTakesTheProtocolFromAPortsName() {
        Port.Builder port = add("10.0.0.1", 80).getInstanceBuilder().getPortsBuilder(0);
        Map.of("http-api", "HTTP", "grpc-web", "GRPC-WEB", "grpcs", "TLS", "httpd", "TCP")
                .forEach((name, protocol) -> {
                    port.setName(name);
                    assertThat(entry(Map.of()))
                            .containsEntry("ports", List.of(Map.of("name", name, "number", 80, "protocol", protocol)));
                });
    }

    @Test
    void serviceEntryReachesARenamedFirstPortAndReportsAMissingOne() {
        add("10.0.0.1", 7001).getInstanceBuilder().getPortsBuilder(0).setName("http");
        Map<String, Object> before = entry(Map.of());
        Instance.Builder next = add("10.0.0.2", 7002).getInstanceBuilder();
        next.getPortsBuilder(0).setName("web").setProtocol("http");

        assertThat(maps(entry(before), "endpoints"))
                .map(endpoint -> String.valueOf(endpoint.get("ports")))
                .containsExactly("{http=7001, web=7001}", "{http=7002, web=7002}");
        assertThat(problems.all()).isEmpty();

        next.addPortsBuilder().setName("sql").setNumber(5432);
        assertThat(maps(entry(before), "ports")).hasSize(3);
        assertThat(maps(entry(Map.of("hosts", List.of("db.example"))), "ports")).hasSize(2);
        assertThat(problems.all().keySet())
                .extracting(Problems.Problem::reason)
                .containsExactly("PortMissing", "PortSkipped");
    }

    @Test
    void rejectedServiceEntryLosesOnlyTheEndpointsThatAreNotReady() {
        Instance.Builder first = add("db.example", 80).getInstanceBuilder();
        Instance.Builder second = add("db.example", 81).getInstanceBuilder();
        Map<String, Object> before = entry(Map.of());

        first.setDraining(true);
        assertThat(maps(ServiceEntryMapping.withoutUnready(before, select(true)), "endpoints"))
                .containsExactly(maps(before, "endpoints").get(1));
        second.setDraining(true);
        assertThat(ServiceEntryMapping.withoutUnready(before, select(true)))
                .containsEntry("endpoints", List.of())
                .containsEntry("resolution", "STATIC");
    }

    @Test
    void labelChangesOnlyWithTheRemovalsThatIstioWouldMiss() {
        List<Instance.Builder> instances = Stream.of("10.0.0.1", "10.0.0.1", "10.0.0.1", "10.0.0.2")
                .map(address -> add(address, 80 + source.getInstancesCount()).getInstanceBuilder())
                .toList();
        List<String> labels = new ArrayList<>(List.of(ServiceEntryMapping.endpointsLabel(entry(Map.of()))));

        for (Instance.Builder instance : instances) {
            instance.setDraining(true);
            labels.add(ServiceEntryMapping.endpointsLabel(entry(Map.of())));
        }

        assertThat(labels.remove(3)).isEqualTo(labels.get(2));
        assertThat(labels).doesNotHaveDuplicates();
    }

    private static List<Map<?, ?>> maps(Map<String, Object> spec, String field) {
        return ((List<?>) Objects.requireNonNull(spec.get(field)))
                .stream().<Map<?, ?>>map(item -> (Map<?, ?>) item).toList();
    }

    @Test
    void serviceEntryHasNothingThatIstioRefuses() {
        add("a.123", 80);
        add("10.0.0.1", 80).getInstanceBuilder().getPortsBuilder(0).setName("p".repeat(63));
        options.meshInternal = true;
        options.istioExportTo = List.of(".", "shop", "bank", "bank");

        Map<String, Object> spec = entry(Map.of());

        assertThat(spec).containsEntry("exportTo", List.of(".", "bank"));
        assertThat(String.valueOf(maps(spec, "ports").get(0).get("name"))).hasSize(62);
        assertThat(maps(spec, "endpoints"))
                .map(endpoint -> String.valueOf(endpoint.get("labels")))
                .containsExactly("{security.istio.io/tlsMode=istio}");
        options.istioExportTo = List.of("bank", "*");
        assertThat(entry(Map.of())).containsEntry("exportTo", List.of("*"));
    }

    private Map<String, Object> entry(Map<String, Object> current) {
        return ServiceEntryMapping.spec("db", OWNERSHIP, options, select(true), current, problems);
    }

    private Service service(@Nullable Service current) {
        return SliceMapping.service(OWNERSHIP.metadata("db", "db").build(), select(false), current, problems);
    }

    private List<ExportedInstance> select(boolean allowHostNames) {
        return ExportedInstance.select(source.build(), OWNERSHIP, allowHostNames, problems);
    }

    private void addMany(int count) {
        IntStream.range(0, count).forEach(i -> add("10.0." + i / 256 + "." + i % 256, 80));
    }

    private InstanceState.Builder add(String address, int port) {
        return source.addInstancesBuilder()
                .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                .setInstance(Instance.newBuilder()
                        .setNode("vm")
                        .setId(address)
                        .setAddress(address)
                        .addPorts(Port.newBuilder().setNumber(port)));
    }
}
