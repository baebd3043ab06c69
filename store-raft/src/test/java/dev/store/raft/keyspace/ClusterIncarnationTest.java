package dev.store.raft.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.Incarnation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests {@link ClusterIncarnation}. */
class ClusterIncarnationTest {
    private static final KeyRange ALL = KeyRange.prefix(ScopedKey.of("", com.google.protobuf.ByteString.EMPTY));

    private final MemoryStore store = new MemoryStore();
    private final TestKeyspace state = new TestKeyspace(store);

    private void begin(String cluster, long revision, Command... commands) {
        state.keyspace.apply(
                new LogPosition(1, state.keyspace.applied().index() + 1),
                state.batch(commands).toBuilder()
                        .setIncarnation(Incarnation.newBuilder()
                                .setClusterId(cluster)
                                .setRevision(revision)
                                .setLeap(1_000))
                        .build());
    }

    @Test
    void aRestoredClusterJumpsAboveAllOldRevisionsAndCompactsThem() {
        state.applyAll(Commands.put("k", "old"), Commands.put("other", "v"));

        begin("new", 5_000, Commands.put("k", "new"));

        assertThat(state.keyspace.revision()).isEqualTo(5_001);
        assertThat(state.value("other")).contains("v");
        assertThat(state.get("k", 5_000).orElseThrow().value().toStringUtf8()).isEqualTo("old");
        assertThatThrownBy(() -> state.keyspace.history().read(3, 5_001, ALL, 1_000, false))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.COMPACTED));
    }

    @Test
    void aClockThatIsBehindDoesNotReuseRevisions() {
        state.apply(Commands.put("k", "v"));

        begin("new", 0);

        assertThat(state.keyspace.revision()).isEqualTo(1_001);
    }

    @Test
    void clusterBeginsOnce() {
        begin("new", 5_000, Commands.put("k", "v"));

        begin("new", 9_000, Commands.put("k", "w"));

        assertThat(state.keyspace.revision()).isEqualTo(5_002);
        assertThat(new TestKeyspace(store).keyspace.incarnation()).isEqualTo(new ClusterIncarnation("new", 5_000, 0));
    }

    @Test
    void aStoppedClockDoesNotReuseRevisions() {
        begin("second", 5_000);
        begin("third", 5_000);

        assertThat(state.keyspace.incarnation()).isEqualTo(new ClusterIncarnation("third", 6_000, 1));
        assertThat(List.of(state.keyspace.revision(), state.keyspace.compactRevision()))
                .containsOnly(6_000L);
    }
}
