package dev.store.server.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.EventKind;
import dev.store.server.events.EventIndex.Position;
import java.util.List;
import java.util.stream.LongStream;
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

    @Test
    void aRareSubjectIsFoundWithoutReadingTheOthersEvents() {
        for (int revision = 1; revision <= 20_000; revision++) {
            index.put(
                    new Position(revision, 0),
                    event(revision, revision % 5_000 == 1 ? "rare" : "busy-" + revision % 10));
        }

        List<ChangeEvent> read = Lists.newArrayList(
                index.newestFirst(19_999, event -> event.getNamespace().equals("rare")));

        assertThat(read).hasSizeLessThan(1_100);
        assertThat(read)
                .filteredOn(event -> event.getNamespace().equals("rare"))
                .extracting(ChangeEvent::getRevision)
                .containsExactly(15_001L, 10_001L, 5_001L, 1L);
        assertThat(Lists.newArrayList(index.newestFirst(19_999, _ -> true)))
                .isEqualTo(List.copyOf(index.through(19_999).values()).reversed());
        assertThat(LongStream.of(0, 10, 11, 77_775, 999_999).map(index::revisionBefore))
                .containsExactly(0L, 0L, 1L, 7_777L, 20_000L);
    }

    @Test
    void aSearchThatStartsBeforeAGapReportsIt() {
        for (int revision = 1; revision <= 5_000; revision++) {
            add(revision, "flood");
        }
        EventFilter early = EventFilter.newBuilder().setUntilMs(100).build();
        EventPage flooded = new EventPage(new EventSelection("flood", early, _ -> true), 10, 0, 0);
        EventPage other = new EventPage(new EventSelection("other", early, _ -> true), 10, 0, 0);

        flooded.addGaps(index.gaps());
        other.addGaps(index.gaps());

        assertThat(flooded.response().getDroppedUntilMs())
                .isEqualTo(of("flood").getFirst().getAtMs())
                .isPositive();
        assertThat(other.response().getDroppedUntilMs()).isZero();
    }

    private static ChangeEvent event(long revision, String namespace) {
        return ChangeEvent.newBuilder()
                .setRevision(revision)
                .setAtMs(10 * revision)
                .setNamespace(namespace)
                .setKind(EventKind.EVENT_KIND_CONFIG)
                .build();
    }

    private void add(long revision, String namespace) {
        index.put(new Position(revision, 0), event(revision, namespace));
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
