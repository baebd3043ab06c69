package dev.store.server.discovery.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which leftovers are due. */
class LeftoverExpiryTest {
    private static final long DAY = LeftoverExpiry.RETENTION.toNanos();

    private final List<Leftover> present = new ArrayList<>();
    private final LeftoverExpiry expiry = new LeftoverExpiry(() -> present, 5);

    private void add(String namespace, long revision) {
        present.add(new Leftover(namespace, ByteString.EMPTY, revision, ByteString.EMPTY));
    }

    private List<Long> due(long nanos) {
        return expiry.due(nanos).stream()
                .flatMap(List::stream)
                .map(Leftover::revision)
                .toList();
    }

    @Test
    void anOldRecordThatHasOnlyJustBecomeUnusedStays() {
        add("shop", 2);
        assertThat(due(0)).isEmpty();
        add("shop", 1);
        assertThat(due(DAY)).containsExactly(2L);
    }

    @Test
    void aLeftoverExpiresADayAfterItWasFirstSeen() {
        add("shop", 1);
        assertThat(due(0)).isEmpty();
        add("shop", 2);

        assertThat(due(DAY - 1)).isEmpty();
        assertThat(due(DAY)).containsExactly(1L);
    }

    @Test
    void aboveTheLimitTheNamespaceWithTheMostLosesItsOldest() {
        for (int revision = 1; revision <= 8; revision++) {
            add(revision <= 2 ? "shop" : "ci", revision);
        }

        assertThat(due(0)).containsExactly(3L, 4L, 5L);
    }

    @Test
    void theLimitAlsoHoldsIfNamespacesComeAndGo() {
        for (int revision = 1; revision <= 7; revision++) {
            add("preview-" + revision, revision);
        }

        assertThat(due(0)).containsExactly(1L, 2L);
    }
}
