package dev.store.raft.keyspace;

import static dev.store.raft.keyspace.Commands.delete;
import static dev.store.raft.keyspace.Commands.prefix;
import static dev.store.raft.keyspace.Commands.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.raft.storage.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a read of the history skips the changes of other keys, and misses none of its own. */
@Tag("slow")
class HistoryCostTest {
    private final TestKeyspace test = new TestKeyspace(new MemoryStore());
    private int rowsRead;

    @Test
    void aQuietRangeCostsItsOwnKeysAndChanges() {
        write(1_000, "quiet/once-hot", 1);
        write(10, "quiet/", 10);
        write(1_000, "wide/", 1_000);
        long from = test.keyspace.revision() + 1;
        write(5_000, "other/", 5_000);
        test.apply(delete(prefix("quiet/3")));
        write(5_000, "other/", 10);

        assertThat(read(query("quiet/", 1 << 20), from, Long.MAX_VALUE)).hasSize(1);
        assertThat(rowsRead).isLessThan(20);
        assertThat(read(query("wide/", 1 << 20), from, Long.MAX_VALUE)).isEmpty();
        assertThat(rowsRead).isLessThan(1_200);
        assertThat(read(query("wide/", 1 << 20), test.keyspace.revision() - 9, Long.MAX_VALUE))
                .isEmpty();
        assertThat(rowsRead)
                .as("a short interval does not pay for the range's size")
                .isLessThanOrEqualTo(20);
    }

    @Test
    void moreChangesThanOneIndexScanCollectsArriveInFull() {
        write(6_000, "other/", 10);
        write(5_000, "mine/", 7);

        assertThat(read(query("mine/", Integer.MAX_VALUE), 1, Long.MAX_VALUE))
                .hasSize(5_000)
                .doesNotHaveDuplicates();
    }

    @Test
    void randomReadsReturnExactlyTheAppliedChanges() {
        long seed = Long.getLong("store.seed", 76);
        Random random = new Random(seed);
        for (int i = 0; i < 4_000; i++) {
            String key = name(random, 5);
            test.apply(
                    random.nextInt(8) == 0 ? delete(prefix(key.substring(0, 3 + random.nextInt(3)))) : put(key, "v"));
        }
        int compacted = 500;
        test.apply(Commands.compact(compacted));
        for (int i = 0; i < 200; i++) {
            HistoryQuery query = query(name(random, random.nextInt(6)), 1 << (6 + random.nextInt(14)));
            long from = (long) compacted + (random.nextBoolean() ? 0 : random.nextInt(3_000));
            long through = from + random.nextInt(3_000);
            List<String> applied = test.events.stream()
                    .filter(revision -> revision.revision() >= from && revision.revision() <= through)
                    .flatMap(revision -> revision.events().stream())
                    .filter(event -> query.range().contains(event.scopedKey()))
                    .map(HistoryCostTest::describe)
                    .toList();
            assertThat(read(query, from, through))
                    .as("seed %d, read %d", seed, i)
                    .isEqualTo(applied);
        }
    }

    /** The index escapes zero bytes. */
    private static String name(Random random, int length) {
        StringBuilder name = new StringBuilder();
        random.ints(length, 0, 4).forEach(i -> name.append("\0\1ab".charAt(i)));
        return name.toString();
    }

    private void write(int changes, String prefix, int keys) {
        for (int i = 0; i < changes; i++) {
            test.apply(put(prefix + i % keys, "v"));
        }
    }

    private static HistoryQuery query(String prefix, int pageBytes) {
        return new HistoryQuery(KeyRange.prefix(Commands.scoped(prefix)), true, true, false, pageBytes, pageBytes);
    }

    private List<String> read(HistoryQuery query, long from, long through) {
        List<String> events = new ArrayList<>();
        ByteString after = null;
        rowsRead = 0;
        long next = from;
        while (next <= Math.min(through, test.keyspace.revision())) {
            History.HistoryPage page = test.keyspace.history().read(query, next, after, through);
            page.revisions().forEach(revision -> revision.events().forEach(event -> events.add(describe(event))));
            rowsRead += page.rowsRead();
            after = page.resumeAfterKey();
            next = page.throughRevision() + 1;
        }
        return events;
    }

    private static String describe(KeyEvent event) {
        return event.revision() + " " + event.isDelete() + " "
                + event.scopedKey().toStringUtf8();
    }
}
