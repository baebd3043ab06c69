package dev.store.server.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.ListEventsResponse;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.ScopedKey;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the search in a namespace whose changes are followed by a million changes elsewhere. */
class RecentEventsTest implements History {
    private static final long LAST_OWN = 100_000;
    private static final int PAGE_REVISIONS = 2_000;

    @Test
    void oneCallFindsTheNewestEventsOfAQuietNamespace() {
        EventSelection selection = new EventSelection("quiet", EventFilter.getDefaultInstance(), permission -> true);

        EventPage found = new EventPage(selection, 3, currentRevision(), 0);

        new RecentEvents(this, found).search();

        ListEventsResponse.Builder page = found.response();

        assertThat(page.getEventsList())
                .extracting(ChangeEvent::getRevision)
                .containsExactly(LAST_OWN, LAST_OWN - 1, LAST_OWN - 2);
        assertThat(page.getNextBeforeRevision()).isEqualTo(LAST_OWN - 2);
    }

    @Override
    public HistoryPage read(long from, long through, KeyRange range, int maxBytes, boolean withPrevious) {
        List<RevisionEvents> found = LongStream.rangeClosed(from, Math.min(through, LAST_OWN))
                .limit(PAGE_REVISIONS)
                .mapToObj(RecentEventsTest::put)
                .toList();
        return new HistoryPage(
                found, found.size() < PAGE_REVISIONS ? through : from + found.size() - 1, null, found.size() + 3);
    }

    private static RevisionEvents put(long revision) {
        ByteString key = ScopedKey.of("quiet", ByteString.copyFromUtf8("key"));
        KeyRecord value = new KeyRecord(ByteString.EMPTY, 1, revision, revision, 0, 0, 0, "", 0);
        return new RevisionEvents(revision, List.of(new KeyEvent(key, revision, value, null, 0, "")));
    }

    @Override
    public long currentRevision() {
        return LAST_OWN + 1_000_000;
    }

    @Override
    public long compactRevision() {
        return 0;
    }
}
