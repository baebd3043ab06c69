package dev.store.raft.keyspace.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Delete;
import dev.store.raft.keyspace.Commands;
import dev.store.raft.keyspace.TestKeyspace;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.OrderedStore;
import dev.store.raft.storage.WriteBatchBuffer;
import dev.store.raft.v1.Command;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests {@link PhysicalCompactor}. */
class PhysicalCompactorTest {
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final PhysicalCompactor compactor = new PhysicalCompactor(new MemoryStore(), work::add, failure -> {
        throw new AssertionError(failure);
    });

    @Test
    void aWaitCompletesWhenTheRowsAreRemoved() {
        CompletableFuture<Void> waiting = compactor.await(5);
        compactor.compactTo(7);
        assertThat(waiting).isNotDone();

        work.remove().run();

        assertThat(waiting).isCompleted();
        assertThat(compactor.await(7)).isCompleted();
    }

    @Test
    void aRevisionWithManyDeletionsIsRemovedInManyWritesAndCanBeBegunAgain() {
        MemoryStore store = new MemoryStore();
        TestKeyspace test = new TestKeyspace(store);
        for (int i = 0; i < 50; i++) {
            test.applyAll(IntStream.range(i * 100, i * 100 + 100)
                    .mapToObj(key -> Commands.put("k" + key, "v"))
                    .toArray(Command[]::new));
        }
        test.apply(Command.newBuilder()
                .setDelete(Delete.newBuilder().setKeys(Commands.prefix("k")))
                .build());
        test.apply(Commands.put("other", "v"));
        long revision = test.keyspace.revision();
        List<MemoryStore> states = new ArrayList<>();

        compact(new Watched(store, states), revision);

        assertThat(states).hasSizeGreaterThan(10);
        for (MemoryStore state : states) {
            // Simulates a restart in the middle of the pass.
            compact(state, revision);
            assertThat(state.rows().values())
                    .containsExactlyElementsOf(store.rows().values());
        }
    }

    /** A store that keeps a copy of its state after each write. */
    private record Watched(MemoryStore store, List<MemoryStore> states) implements OrderedStore {
        @Override
        public void write(WriteBatchBuffer batch) {
            assertThat(batch.count()).isLessThan(1_100);
            store.write(batch);
            states.add(store.copy());
        }

        @Override
        public OrderedReader latest() {
            return store.latest();
        }

        @Override
        public OrderedReader snapshot() {
            return store.snapshot();
        }

        @Override
        public void flush() {
            store.flush();
        }

        @Override
        public void checkpoint(Path directory) {
            store.checkpoint(directory);
        }

        @Override
        public void reclaim(byte[] from, byte[] to) {
            store.reclaim(from, to);
        }

        @Override
        public Stats stats() {
            return store.stats();
        }

        @Override
        public void close() {
            store.close();
        }
    }

    private static void compact(OrderedStore store, long revision) {
        PhysicalCompactor compactor = new PhysicalCompactor(store, Runnable::run, failure -> {
            throw new AssertionError(failure);
        });
        compactor.compactTo(revision);
        assertThat(compactor.done()).isEqualTo(revision);
    }

    @Test
    void aWaitFailsIfTheKeyspaceIsClosedFirst() {
        CompletableFuture<Void> waiting = compactor.await(5);

        compactor.stop();

        for (CompletableFuture<Void> asked : List.of(waiting, compactor.await(6))) {
            assertThatThrownBy(asked::join)
                    .isInstanceOf(CompletionException.class)
                    .cause()
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.NOT_READY))
                    .hasMessageContaining("not removed yet");
        }
    }
}
