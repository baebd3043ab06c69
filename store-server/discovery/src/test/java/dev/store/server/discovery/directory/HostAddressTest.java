package dev.store.server.discovery.directory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the canonical form of instance addresses. */
class HostAddressTest {
    @ParameterizedTest
    @CsvSource({
        "[::1], ::1",
        "[0:0:0:0:0:0:0:1], ::1",
        "::1%lo, ::1",
        "2001:DB8:0::1, 2001:db8::1",
        "[::ffff:127.0.0.1], 127.0.0.1",
        "127.0.0.01, 127.0.0.1"
    })
    void anIpAddressHasOneCanonicalForm(String written, String canonical) {
        assertThat(HostAddress.canonicalIp(written)).isEqualTo(canonical);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.010", "127.0.0.256", "127.0.0.1:8080", "[::1]:80", "fe80::1%lo", "[]", ":", "a b"})
    void anAmbiguousOrMalformedAddressIsNotUsable(String written) {
        assertThat(HostAddress.isUsable(written)).isFalse();
    }
}
