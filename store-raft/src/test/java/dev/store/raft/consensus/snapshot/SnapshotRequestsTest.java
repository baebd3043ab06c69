package dev.store.raft.consensus.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.junit.jupiter.api.Test;

/** Tests {@link SnapshotRequests}. */
class SnapshotRequestsTest {
    private final CompletableFuture<RaftClientReply> first = new CompletableFuture<>();
    private final CompletableFuture<RaftClientReply> second = new CompletableFuture<>();
    private final Deque<CompletableFuture<RaftClientReply>> replies = new ArrayDeque<>(List.of(first, second));

    private CompletableFuture<RaftClientReply> take() throws IOException {
        return SnapshotRequests.take(timeout -> replies.remove());
    }

    @Test
    void aRequestThatFailsByAnEarlierRequestsTimeoutIsRetried() throws IOException {
        CompletableFuture<RaftClientReply> taken = take();
        assertThat(replies).containsExactly(second);

        first.completeExceptionally(new TimeoutIOException("timeout of a request that completed long ago"));
        assertThat(taken).isNotDone();

        second.complete(null);
        assertThat(taken).isCompleted();
    }

    @Test
    void otherFailuresArePropagated() throws IOException {
        CompletableFuture<RaftClientReply> taken = take();

        first.completeExceptionally(new IOException("no space left"));

        assertThat(taken).isCompletedExceptionally();
        assertThat(replies).containsExactly(second);
    }
}
