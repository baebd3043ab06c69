package dev.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ResolveResponse;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the mappings from Store instances to EndpointSlices and ServiceEntry objects. */
class ExportMappingTest {
    private static final Ownership OWNERSHIP = new Ownership("east", "default", "shop");

    private final ResolveResponse.Builder source = ResolveResponse.newBuilder();
    private final Problems problems = new Problems();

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
    void criticalInstanceIsReadyOnlyUnderProtection() {
        add("10.0.0.1", 80).setStatus(HealthStatus.HEALTH_STATUS_CRITICAL);
        assertThat(select(false).get(0).ready()).isFalse();
        source.setProtected(true);
        assertThat(select(false).get(0).ready()).isTrue();
    }

    @Test
    void serviceEntryIsCutAtTheLimitOfIstio() {
        addMany(4_097);
        Map<String, Object> spec =
                ServiceEntryMapping.spec("db.default.store", true, select(true), List.of(), problems);
        assertThat(spec).containsEntry("resolution", "STATIC").containsEntry("location", "MESH_INTERNAL");
        assertThat((List<?>) spec.get("endpoints")).hasSize(4_096);
        assertThat(problems.all().keySet()).extracting(Problems.Problem::reason).containsExactly("TooManyEndpoints");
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
