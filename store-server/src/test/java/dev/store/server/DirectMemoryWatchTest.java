package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the watchdog for direct memory. */
class DirectMemoryWatchTest {
    private final List<OutOfMemoryError> noticed = new ArrayList<>();
    private long left = 100 << 20;
    private boolean lacks;
    private final DirectMemoryWatch watch = new DirectMemoryWatch(() -> left, this::probe, noticed::add);

    private void probe() {
        if (lacks) {
            throw new OutOfMemoryError("Cannot reserve 1048576 bytes of direct buffer memory");
        }
    }

    private void look(int times) {
        for (int i = 0; i < times; i++) {
            watch.look();
        }
    }

    @Test
    void memoryThatIsGoneForLongIsNoticed() {
        left = 0;
        lacks = true;
        look(DirectMemoryWatch.LOOKS - 1);
        assertThat(noticed).isEmpty();

        look(1);
        assertThat(noticed).hasSize(1);
    }

    @Test
    void aMomentWithoutMemoryOrGarbageThatCanBeCollectedIsNoLack() {
        left = 0;
        lacks = true;
        look(DirectMemoryWatch.LOOKS - 1);
        lacks = false;
        look(1);
        lacks = true;
        look(DirectMemoryWatch.LOOKS - 1);

        assertThat(noticed).isEmpty();
    }

    @Test
    void theMemoryOfThisProcessCanBeProbed() {
        DirectMemoryWatch.ofProcess(noticed::add).look();

        assertThat(noticed).isEmpty();
    }
}
