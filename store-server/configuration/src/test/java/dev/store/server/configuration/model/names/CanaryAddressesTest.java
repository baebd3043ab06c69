package dev.store.server.configuration.model.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.StoreException;
import dev.store.server.kernel.settings.AddressRange;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of IP addresses and CIDR ranges. Canary rules and settings share one CIDR parser. */
class CanaryAddressesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.1",
                "010.0.0.001",
                "0010.0.0.1",
                "::",
                "::1",
                "00fd:0::0001",
                "::ffff:10.0.0.1",
                "::10.0.0.1",
                "64:ff9b::200.1.2.3",
                "1:2:3:4:5:6:1.2.3.4",
                "1:2:3:4:5:6:7::"
            })
    void anAddressMeansTheSameAsInTheJdk(String literal) throws UnknownHostException {
        byte[] expected = InetAddress.getByName(literal).getAddress();

        assertThat(CanaryAddresses.address("address", literal)).isEqualTo(expected);
        assertThat(CanaryAddresses.range(literal).contains(expected)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "999.1.1.1",
                "10.1",
                "localhost",
                "[::1]",
                "fe80::1%1",
                "10.0.0.0/33",
                "10.0.0.0/-1",
                "10.0.0.0/"
            })
    void anythingElseIsRejected(String cidr) {
        assertThatThrownBy(() -> CanaryAddresses.range(cidr))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("rule.cidrs: ");
    }

    @Test
    void anIpv4MappedRangeCoversItsIpv4Addresses() {
        AddressRange range = AddressRange.parse("::ffff:10.0.0.0/104");

        assertThat(range.contains(new byte[] {10, 9, 8, 7})).isTrue();
        assertThat(range.contains(new byte[] {11, 0, 0, 0})).isFalse();
    }
}
