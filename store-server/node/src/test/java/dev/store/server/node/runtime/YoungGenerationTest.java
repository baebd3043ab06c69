package dev.store.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests {@link YoungGeneration}. */
class YoungGenerationTest {
    private long collections = 100;
    private int enlargements;
    private final YoungGeneration young = new YoungGeneration(() -> collections, () -> enlargements++);

    private void run(int seconds, int perSecond) {
        for (int i = 0; i < seconds; i++) {
            collections += perSecond;
            young.check();
        }
    }

    @Test
    void onlySustainedLoadEnlargesItAndOnlyOnce() {
        run(1, 10);
        run(600, 1);
        run(60, 0);
        run(1, 10);
        assertThat(enlargements).isZero();

        run(60, 10);
        assertThat(enlargements).isOne();
    }

    @Test
    void aFleetThatIsAboutToReconnectEnlargesItAtOnce() {
        young.expectOwnersOf(10);
        assertThat(enlargements).isZero();

        young.expectOwnersOf(1_000);
        run(60, 10);
        assertThat(enlargements).isOne();
    }
}
