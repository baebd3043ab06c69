package dev.store.server.kernel.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.storage.NotInMemoryException;
import dev.store.server.testing.ScriptedReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests on which thread a read runs. */
@Timeout(30)
class ReadsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final ScriptedReplica replica = new ScriptedReplica();
    private final ReadPool pool = new ReadPool(1, 10);
    private final Reads reads = new Reads(replica, pool, Duration.ofSeconds(5));
    private final List<Thread> readers = new ArrayList<>();

    @AfterEach
    void stop() {
        pool.close();
    }

    @Test
    void dataInMemoryIsReadOnTheCallingThread() {
        replica.setNewest(key -> found(5));
        assertThat(reads.newest(KEY, ReadOptions.getDefaultInstance()))
                .isCompletedWithValue(new Keyspace.Newest(5, null));
        assertThat(readers).containsExactly(Thread.currentThread());
    }

    @Test
    void aDiskReadDoesNotBlockAnEventLoop() {
        replica.setNewest(key -> {
            if (Thread.currentThread().getName().startsWith("store-read")) {
                return found(5);
            }
            throw new NotInMemoryException();
        });
        assertThat(reads.newest(KEY, ReadOptions.getDefaultInstance()).join()).isEqualTo(new Keyspace.Newest(5, null));
        assertThat(readers).doesNotContain(Thread.currentThread()).hasSize(1);
    }

    private Keyspace.Newest found(long revision) {
        readers.add(Thread.currentThread());
        return new Keyspace.Newest(revision, null);
    }
}
