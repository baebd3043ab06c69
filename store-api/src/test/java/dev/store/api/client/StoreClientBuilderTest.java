package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the builder validates settings immediately, and reports the given and the expected value. */
class StoreClientBuilderTest {
    @Test
    void endpointsAreTrimmedAndDeduplicated() {
        try (StoreClient client =
                StoreClient.builder().endpoints(" a:1, [::1]:2 ,a:1,").inOrder().build()) {
            assertThat(client.endpoints()).isEqualTo(List.of("a:1", "[::1]:2"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " , ",
                ":7400",
                "host:",
                "host:0",
                "host:65536",
                "host:99999999999",
                "host:-1",
                "::1:7400",
                "https://host:7400",
                "host:74a0"
            })
    void anInvalidEndpointIsRejected(String endpoints) {
        assertThatThrownBy(() -> StoreClient.connect(endpoints))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected");
    }

    @Test
    void aPortMayBeTheLargestOrLeftOut() {
        try (StoreClient client = StoreClient.connect("host:65535,other")) {
            assertThat(client.endpoints()).containsExactlyInAnyOrder("host:65535", "other:7400");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-a", "A", "a_b", "a/b"})
    void anInvalidNamespaceIsRejected(String namespace) {
        StoreClientBuilder builder = StoreClient.builder();

        assertThatThrownBy(() -> builder.namespace(namespace)).hasMessageContaining("namespace: \"" + namespace + "\"");
    }

    @Test
    void aNamespaceMayBeSixtyThreeCharactersLong() {
        StoreClientBuilder builder = StoreClient.builder().namespace("a".repeat(63));

        assertThatThrownBy(() -> builder.namespace("a".repeat(64))).hasMessageContaining("1 to 63");
    }

    @Test
    void aTimeoutIsPositiveAndFarBelowTheDeduplicationPeriod() {
        StoreClientBuilder builder = StoreClient.builder().timeout(Duration.ofMinutes(5));

        assertThatThrownBy(() -> builder.timeout(Duration.ZERO)).hasMessageContaining("PT0S");
        assertThatThrownBy(() -> builder.timeout(Duration.ofMinutes(5).plusNanos(1)))
                .hasMessageContaining("PT5M");
    }

    @Test
    void aMemberIsReachedByIpv6() throws IOException, InterruptedException {
        try (FakeMember member = FakeMember.start(new FakeStore(), 1);
                StoreClient store = StoreClient.builder()
                        .endpoints(member.endpoint().replaceFirst(".*:", "[::1]:"))
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            assertThat(store.kv().put("k", "v").join().revision()).isPositive();
        }
    }
}
