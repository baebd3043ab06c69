package dev.store.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ActivityTest {
    @Test
    void failedRemovalsDoNotAddLiveData() {
        List<Long> live = new ArrayList<>();
        AtomicLong removals = new AtomicLong();
        Activity activity = new Activity("items", 1, Activity.turnover(3, number -> live.add(number), number -> {
            if (removals.incrementAndGet() <= 2) {
                throw new IOException("no leader");
            }
            live.remove(Long.valueOf(number));
        }));

        for (int i = 0; i < 10; i++) {
            activity.runOnce();
            assertThat(live).hasSizeLessThanOrEqualTo(3);
        }

        assertThat(live).containsExactly(7L, 8L, 9L);
        assertThat(activity.failures()).isEqualTo(2);
        assertThat(activity.takeLatency().count()).isEqualTo(8);
    }

    @Test
    void worksOnlyIfMostOperationsSucceededAndOneIsRecent() {
        Activity activity = new Activity("once", 1, number -> Activity.expect("0", Long.toString(number)));
        assertThat(activity.works(System.nanoTime())).isFalse();

        activity.runOnce();
        assertThat(activity.works(System.nanoTime())).isTrue();
        assertThat(activity.works(System.nanoTime() + Activity.STALL.toNanos())).isFalse();

        activity.runOnce();
        assertThat(activity.works(System.nanoTime())).isFalse();
    }
}
