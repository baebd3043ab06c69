package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the renewal interval of a lease. */
class RenewedLeaseTest {
    @Test
    void aLeaseIsRenewedAfterAThirdOfItsTimeButAtLeastTwiceAMinute() {
        assertThat(interval(Duration.ofSeconds(15))).isEqualTo(Duration.ofSeconds(5));
        assertThat(interval(Duration.ofMinutes(10))).isEqualTo(Duration.ofSeconds(30));
    }

    private static Duration interval(Duration ttl) {
        return Duration.ofNanos(RenewedLease.intervalNanos(ttl.toNanos()));
    }
}
