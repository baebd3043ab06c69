package dev.store.raft.keyspace;

import static dev.store.raft.keyspace.Commands.delete;
import static dev.store.raft.keyspace.Commands.deleteOp;
import static dev.store.raft.keyspace.Commands.prefix;
import static dev.store.raft.keyspace.Commands.put;
import static dev.store.raft.keyspace.Commands.putOp;
import static dev.store.raft.keyspace.Commands.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Txn;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Command;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests reading a large revision from the history in parts. */
class HistoryPagingTest {
    private static final int KEYS = 3_000;
    private static final int PART = 20_000;

    private final TestKeyspace test = new TestKeyspace(new MemoryStore());

    @Test
    void aRevisionWithManyChangesIsReadInParts() {
        deleteManyKeys();
        test.apply(put("later", "value"));

        List<List<KeyEvent>> parts = read(prefixed("k"), KEYS + 1);

        assertThat(parts)
                .hasSizeGreaterThan(10)
                .allSatisfy(part -> assertThat(
                                part.stream().mapToLong(KeyEvent::sizeBytes).sum())
                        .isLessThanOrEqualTo(PART));
        List<KeyEvent> all = parts.stream().flatMap(List::stream).toList();
        assertThat(all)
                .hasSize(KEYS)
                .allMatch(KeyEvent::isDelete)
                .allSatisfy(event -> assertThat(event.previous()).isNotNull());
        assertThat(all)
                .extracting(KeyEvent::scopedKey)
                .isSortedAccordingTo(ByteString.unsignedLexicographicalComparator());
    }

    @Test
    void aReaderOfOneKeyGetsItOfALargeRevisionAndThenTheNextOnes() {
        deleteManyKeys();
        test.apply(put("k2000", "again"));

        List<List<KeyEvent>> parts = read(KeyRange.single(Commands.scoped("k2000")), KEYS + 1);

        assertThat(parts).hasSize(2);
        assertThat(parts.get(0)).singleElement().matches(KeyEvent::isDelete);
        assertThat(parts.get(1)).singleElement().matches(event -> !event.isDelete());
    }

    @Test
    void fewLargeChangesComeInPartsInTheOrderOfTheirTransaction() {
        String value = "v".repeat(PART / 2);
        test.apply(put("d1", value));
        test.apply(put("d2", value));
        test.apply(txn(Txn.newBuilder()
                .addThen(putOp("z", value))
                .addThen(putOp("a", value))
                .addThen(deleteOp(prefix("d")))
                .addThen(putOp("m", "small"))));

        List<List<KeyEvent>> parts = read(prefixed(""), 3);

        assertThat(parts.stream().flatMap(List::stream))
                .extracting(event -> ScopedKey.key(event.scopedKey()).toStringUtf8())
                .containsExactly("z", "a", "d1", "d2", "m");
        assertThat(parts).hasSizeGreaterThan(2);
    }

    @Test
    void watchersAreNotHandedWhatIsTooLargeToBeHeld() {
        deleteManyKeys();

        RevisionEvents deletion = test.events.get(test.events.size() - 1);
        assertThat(deletion.isDeliverable()).isFalse();
        assertThat(deletion.events()).hasSize(KEYS).allMatch(KeyEvent::isDelete);
        assertThat(test.events.get(0).isDeliverable()).isTrue();
    }

    private void deleteManyKeys() {
        List<Command> puts = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            puts.add(put("k" + (1_000 + i), "value " + i));
        }
        test.applyAll(puts.toArray(Command[]::new));
        Command deletion = delete(prefix("k"));
        assertThat(test.apply(deletion).getDelete().getDeleted()).isEqualTo(KEYS);
    }

    private static KeyRange prefixed(String prefix) {
        return KeyRange.prefix(Commands.scoped(prefix));
    }

    /** Reads all changes from a revision onward, with one list for each revision or part of one. */
    private List<List<KeyEvent>> read(KeyRange range, long from) {
        HistoryQuery query = new HistoryQuery(range, true, true, true, PART, PART);
        List<List<KeyEvent>> parts = new ArrayList<>();
        ByteString after = null;
        long next = from;
        while (next <= test.keyspace.revision()) {
            History.HistoryPage page = test.keyspace.history().read(query, next, after, Long.MAX_VALUE);
            page.revisions().forEach(revision -> parts.add(revision.events()));
            after = page.resumeAfterKey();
            next = page.throughRevision() + 1;
        }
        return parts;
    }
}
