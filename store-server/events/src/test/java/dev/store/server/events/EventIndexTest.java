package dev.store.server.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventKind;
import dev.store.server.events.EventIndex.Position;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which events give way when the index is full. */
class EventIndexTest {
    private static final long LIMIT = 100_000;

    private final EventIndex index = new EventIndex();

    @Test
    void aFloodDropsOnlyItsOwnOldestEventsAndLeavesOneGap() {
        for (int revision = 1; revision <= 5_000; revision++) {
            add(revision, revision <= 50 ? "quiet" : "flood");
        }

        assertThat(index.bytes()).isBetween(LIMIT * 8 / 10, LIMIT);
        assertThat(of("quiet")).hasSize(50).noneMatch(EventIndex::isGap);
        List<ChangeEvent> flood = of("flood");
        assertThat(flood).filteredOn(EventIndex::isGap).containsExactly(flood.getFirst());
        assertThat(flood.getFirst().getRevision()).isEqualTo(5_001 - flood.size());
    }

    @Test
    void namespacesThatNeverRepeatStayWithinTheLimit() {
        for (int revision = 1; revision <= 5_000; revision++) {
            add(revision, "build-" + revision);
            assertThat(index.bytes()).isLessThanOrEqualTo(LIMIT);
        }
        assertThat(of("build-4900")).hasSize(1);
        assertThat(of("")).singleElement().matches(EventIndex::isGap);
    }

    private void add(long revision, String namespace) {
        index.put(
                new Position(revision, 0),
                ChangeEvent.newBuilder()
                        .setRevision(revision)
                        .setNamespace(namespace)
                        .setKind(EventKind.EVENT_KIND_CONFIG)
                        .build());
        EventIndex.Eviction eviction = index.evictionFor(LIMIT);
        eviction.gaps().forEach(index::put);
        eviction.removed().forEach(index::remove);
    }

    private List<ChangeEvent> of(String namespace) {
        return index.through(Long.MAX_VALUE).values().stream()
                .filter(event -> event.getNamespace().equals(namespace))
                .toList();
    }
}
