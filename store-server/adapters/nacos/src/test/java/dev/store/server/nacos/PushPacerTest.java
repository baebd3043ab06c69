package dev.store.server.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PushPacerTest {
    private static final ServiceId.Key ORDERS = new ServiceId.Key("default", "orders");
    private static final ServiceId.Key USERS = new ServiceId.Key("default", "users");

    private final TreeMap<Long, Runnable> timers = new TreeMap<>();
    private final List<ServiceId.Key> resumed = new ArrayList<>();
    private final PushPacer pacer = new PushPacer(millis -> task -> timers.put(millis, task), resumed::add);

    @Test
    void changesDuringAPauseArePushedOnceAtItsEnd() {
        pacer.pushed(ORDERS, 3_200_000);

        assertThat(pacer.defers(ORDERS)).isTrue();
        assertThat(pacer.defers(ORDERS)).isTrue();
        assertThat(pacer.defers(USERS)).isFalse();
        assertThat(resumed).isEmpty();

        endPauseOf(100);
        assertThat(resumed).containsExactly(ORDERS);
        assertThat(pacer.defers(ORDERS)).isFalse();
    }

    @Test
    void pauseIsAtMostHalfASecondAndEndsWithoutAPushIfNothingHasChanged() {
        pacer.pushed(ORDERS, 10_000_000_000L);

        endPauseOf(500);
        assertThat(resumed).isEmpty();
        assertThat(pacer.defers(ORDERS)).isFalse();
    }

    @Test
    void smallPushCausesNoPause() {
        pacer.pushed(ORDERS, 20_000);

        assertThat(pacer.defers(ORDERS)).isFalse();
        assertThat(timers).isEmpty();
    }

    private void endPauseOf(long millis) {
        assertThat(timers).containsOnlyKeys(millis);
        timers.values().forEach(Runnable::run);
    }
}
