package dev.store.server.mesh.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.store.api.Limits;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficTarget;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests routing with conflicting or unusual combinations of stored traffic policies. Validation at publication either
 * cannot reject these combinations, or did not reject them in older versions.
 */
class StoredPoliciesTest {
    private static TrafficPolicy policy(String service, String routes) {
        TrafficPolicy.Builder policy = TrafficPolicy.newBuilder().setService(service);
        try {
            JsonFormat.parser().merge("{routes: [" + routes + "]}", policy);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
        return policy.build();
    }

    private static HostTable.Entry entry(String namespace, String service, String matches) {
        return new HostTable.Entry(
                service, namespace, List.of(service), true, policy(service, "{matches: [" + matches + "]}"));
    }

    @Test
    void policiesThatAreTooMuchWorkToMergeStayUnmerged() {
        TrafficPolicy outer =
                policy("front", "{matches: [{path: '/" + "x".repeat(8_000) + "'}], targets: [{service: 'back'}]}");
        TrafficPolicy inner = policy("back", "{matches: [{pathRegex: '.*" + "a{1000}".repeat(19) + "'}]}");

        ResolvedPolicy resolved = new ResolvedPolicy(outer, service -> service.equals("back") ? inner : null);

        assertThat(resolved.isMerged()).isFalse();
        assertThat(resolved.notes()).singleElement().asString().contains("too much work");
        assertThat(resolved.routes().getFirst().targets().getFirst().getService())
                .isEqualTo("back");
    }

    @Test
    void conflictingClaimsAreDecidedByPathAndThenByName() {
        HostTable table = new HostTable(List.of(
                entry("default", "a", "{hosts: ['api.test', b]}"),
                entry("default", "b", "{hosts: ['api.test']}, {hosts: ['api.test'], pathPrefix: '/b'}")));

        assertThat(table.find("api.test", "/")).isEqualTo("a");
        assertThat(table.find("api.test", "/b/1")).isEqualTo("b");
        assertThat(table.find("b", "/")).isEqualTo("b");
    }

    @Test
    void neitherAServiceNameNorAnotherNamespaceTakesAHost() {
        HostTable table = new HostTable(List.of(
                entry("default", "wallet", "{hosts: ['wallet.test']}"),
                entry("default", "wallet.test", ""),
                entry("default", "wallet:80", ""),
                entry("other", "ads", "{hosts: ['wallet.test'], pathPrefix: '/balance'}")));

        assertThat(table.find("wallet.test", "/balance")).isEqualTo("wallet");
        assertThat(table.find("wallet:80", "/")).isEqualTo("wallet");
    }

    @Test
    void policiesThatLeadToEachOtherEndAtTheInstancesOfTheTarget() {
        Map<String, TrafficPolicy> all =
                Map.of("a", policy("a", "{targets: [{service: b}]}"), "b", policy("b", "{targets: [{service: a}]}"));

        ResolvedPolicy resolved = new ResolvedPolicy(policy("a", "{targets: [{service: b}]}"), all::get);

        assertThat(resolved.routes())
                .flatExtracting(FlatRoute::targets)
                .extracting(TrafficTarget::getService)
                .containsExactly("b");
    }

    @Test
    void mergingStopsAtItsLimitsAndSaysSo() {
        Function<String, @Nullable TrafficPolicy> endless = service -> policy(
                service,
                IntStream.range(0, 50)
                        .mapToObj(i -> "{matches: [{headers: [{name: " + service + i + "}]}], targets: [{service: "
                                + service + "x}]}")
                        .collect(Collectors.joining(", ")));

        ResolvedPolicy resolved = new ResolvedPolicy(Objects.requireNonNull(endless.apply("s")), endless);

        assertThat(resolved.asPolicy().getSerializedSize()).isLessThan(2 * Limits.TRAFFIC_MERGED_BYTES);
        assertThat(resolved.notes())
                .anyMatch(note -> note.contains("too many policies"))
                .anyMatch(note -> note.contains("too large"));
    }
}
