package dev.store.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that keys go with their values. */
@Timeout(60)
class WeakValuesTest {
    @Test
    void onlyTheKeysOfReferencedValuesStay() throws InterruptedException {
        WeakValues<Integer, Object> values = new WeakValues<>();
        Object held = values.get(0, Object::new);
        for (int key = 1; key < 100; key++) {
            assertThat(values.get(key, Object::new)).isNotSameAs(held);
        }

        while (values.size() > 1) {
            System.gc();
            Thread.sleep(10);
        }

        assertThat(values.get(0, Object::new)).isSameAs(held);
    }
}
