package dev.store.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the watchdog for direct memory. */
class DirectMemoryWatchdogTest {
    private final List<OutOfMemoryError> noticed = new ArrayList<>();
    private long left = 100 << 20;
    private boolean lacks;
    private final DirectMemoryWatchdog watchdog = new DirectMemoryWatchdog(() -> left, this::probe, noticed::add);

    private void probe() {
        if (lacks) {
            throw new OutOfMemoryError("Cannot reserve 1048576 bytes of direct buffer memory");
        }
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            watchdog.check();
        }
    }

    @Test
    void lastingExhaustionIsDetected() {
        left = 0;
        lacks = true;
        check(DirectMemoryWatchdog.MAX_FAILURES - 1);
        assertThat(noticed).isEmpty();

        check(1);
        assertThat(noticed).hasSize(1);
    }

    @Test
    void aBriefShortageOrCollectableGarbageIsTolerated() {
        left = 0;
        lacks = true;
        check(DirectMemoryWatchdog.MAX_FAILURES - 1);
        lacks = false;
        check(1);
        lacks = true;
        check(DirectMemoryWatchdog.MAX_FAILURES - 1);

        assertThat(noticed).isEmpty();
    }

    @Test
    void theMemoryOfThisProcessCanBeProbed() {
        DirectMemoryWatchdog.ofProcess(noticed::add).check();

        assertThat(noticed).isEmpty();
    }
}
