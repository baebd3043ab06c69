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

    @Test
    @SuppressWarnings("NullAway") // A granted lease needs no client to record a renewal.
    void anEagerLeaseIsDueAfterANinthOfItsTtl() {
        RenewedLease lease = new RenewedLease(null, 1, 9_000, 0).granted();

        Renewals.makeEager(lease);
        lease.renewed(9_000, 3_000);

        assertThat(lease.dueNanos()).isEqualTo(4_000);
    }

    private static Duration interval(Duration ttl) {
        return Duration.ofNanos(RenewedLease.intervalNanos(ttl.toNanos()));
    }
}
