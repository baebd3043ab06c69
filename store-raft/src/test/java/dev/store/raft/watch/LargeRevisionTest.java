package dev.store.raft.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.LogBatch;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests watchers of a deletion that is too large to buffer for each of them. */
class LargeRevisionTest implements WatchSource, AppliedListener {
    private static final int KEYS = 5_000;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[2_000]);

    private final ManualThreads threads = new ManualThreads();
    private final StoredKeyspace keyspace = StoredKeyspace.open(
            new MemoryStore(), new StoredKeyspace.Observers(this, LeaseObserver.NONE, Runnable::run, failure -> {
                throw new AssertionError(failure);
            }));
    private final RingWatchHub hub = new RingWatchHub(this, WatchOptions.DEFAULTS, threads.asWatchThreads());

    @Test
    void aLargeRevisionArrivesInSmallFragmentsWithoutLossOrRepeats() {
        putKeys();
        WatchConsumer parts = new WatchConsumer(
                hub, threads, new SpecBuilder().fragment(true).previous(true).build());
        WatchConsumer whole =
                new WatchConsumer(hub, threads, new SpecBuilder().previous(true).build());
        WatchConsumer one = new WatchConsumer(
                hub,
                threads,
                new SpecBuilder().range(PlainKeyspace.prefix("k3000")).build());
        for (WatchConsumer consumer : List.of(parts, whole, one)) {
            consumer.read();
        }

        deleteKeys();
        threads.run();
        long buffered = hub.stats().bufferedBytes();
        put("after");

        for (WatchConsumer consumer : List.of(parts, whole)) {
            consumer.read();
            assertThat(consumer.events).hasSize(KEYS + 1);
            assertThat(consumer.events.stream()
                            .map(event -> event.getEntry().getKey())
                            .distinct())
                    .hasSize(KEYS + 1);
            assertThat(consumer.fragments.subList(consumer.fragments.size() - 2, consumer.fragments.size()))
                    .containsExactly(false, false);
            assertThat(consumer.fragments).contains(true);
        }
        assertThat(buffered).isLessThan(6 << 20);
        // A revision that an ordinary client can receive arrives in one piece.
        assertThat(whole.fragments.size()).isLessThan(6);
        assertThat(one.read()).containsExactly(KEYS + 1 + ":delete k3000");
    }

    private void putKeys() {
        for (int i = 0; i < KEYS; i++) {
            put("k" + (1_000 + i));
        }
    }

    private void put(String key) {
        apply(Command.newBuilder()
                .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(VALUE)));
    }

    private void deleteKeys() {
        KeySelector all =
                KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("k")).build();
        apply(Command.newBuilder().setDelete(Delete.newBuilder().setKeys(all)));
    }

    private void apply(Command.Builder command) {
        keyspace.apply(
                new LogPosition(1, keyspace.applied().index() + 1),
                LogBatch.newBuilder().addCommands(command).build());
    }

    @Override
    public History history() {
        return keyspace.history();
    }

    @Override
    public KeyspaceView view() {
        return keyspace.view();
    }

    @Override
    public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {
        hub.onApplied(revisions, currentRevision, compactRevision);
    }

    @Override
    public void onSnapshotInstalled(long currentRevision, long compactRevision) {
        hub.onSnapshotInstalled(currentRevision, compactRevision);
    }
}
