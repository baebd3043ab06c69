package dev.store.server.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests {@link WaitingConnections}. */
class WaitingConnectionsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final WaitingConnections waiting = new WaitingConnections(nanos::get);

    @Test
    void aShortWaitCountsOnlyWhileItLasts() {
        assertThat(waiting.any()).isFalse();
        waiting.enter();
        assertThat(waiting.any()).isTrue();
        waiting.leave(false);
        assertThat(waiting.any()).isFalse();
    }

    @Test
    void aLongWaitBridgesThePauseBetweenTwoWavesOfClients() {
        waiting.enter();
        waiting.leave(true);

        nanos.addAndGet(WaitingConnections.HOLD.toNanos() - 1);
        assertThat(waiting.any()).isTrue();
        nanos.incrementAndGet();
        assertThat(waiting.any()).isFalse();
    }
}
