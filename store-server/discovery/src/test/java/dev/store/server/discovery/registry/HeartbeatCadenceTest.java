package dev.store.server.discovery.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests which heartbeats of a stream may wait for a batch. */
class HeartbeatCadenceTest {
    private long nowNanos = -7;
    private final Heartbeats.Cadence cadence = new Heartbeats.Cadence(() -> nowNanos);

    @Test
    void theFirstHeartbeatOfANewStreamMayLinger() {
        assertThat(lingersAfter(0)).isTrue();
    }

    @Test
    void aLaterHeartbeatMayLingerOnlyAfterASecondOfSilence() {
        assertThat(lingersAfter(5)).isTrue();
        assertThat(lingersAfter(0)).isFalse();
        assertThat(lingersAfter(999)).isFalse();
        assertThat(lingersAfter(1_000)).isTrue();
    }

    private boolean lingersAfter(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        return cadence.next();
    }
}
