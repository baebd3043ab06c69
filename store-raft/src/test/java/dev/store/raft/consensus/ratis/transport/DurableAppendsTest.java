package dev.store.raft.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code DurableAppends} with a scripted follower, for orders of events that are too rare to produce with a real
 * log. {@code LostConnectionsTest} uses a real log.
 */
class DurableAppendsTest {
    private final ScriptedFollower follower = new ScriptedFollower();
    private final DurableAppends appends = new DurableAppends(follower);

    @Test
    void anEntryThatIsSentAgainIsAcknowledgedOnlyAfterItsSync() {
        var first = send(1, 11);
        var again = send(1, 11);
        follower.complete(1);
        assertThat(again).isNotDone();

        follower.flushIndex = 11;
        follower.complete(0);

        assertThat(first.getNow(null).getMatchIndex()).isEqualTo(11);
        assertThat(again.getNow(null).getMatchIndex()).isEqualTo(11);
    }

    @Test
    void theFlushIndexDoesNotCountWhileATruncationIsQueued() {
        follower.term = 2;
        var _ = send(2, 5);
        var again = send(2, 5);
        follower.complete(1);
        assertThat(again).as("the flush index 10 is that of the old entries").isNotDone();

        follower.flushIndex = 5;
        follower.complete(0);

        assertThat(again.getNow(null).getResult()).isEqualTo(AppendResult.SUCCESS);
    }

    @Test
    void aWriteThatRatisCompletesEarlyAfterATruncationWaitsForTheNextSync() {
        follower.term = 2;
        var first = send(2, 5);
        var second = send(2, 6);
        follower.flushIndex = 4;
        follower.complete(0);
        assertThat(first).isNotDone();

        follower.flushIndex = 6;
        follower.complete(1);

        assertThat(List.of(first, second)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aMemberThatHasMovedToANewTermDoesNotAcknowledgeToTheOldLeader() {
        var reply = send(1, 11);
        follower.term = 2;
        follower.flushIndex = 11;
        follower.complete(0);

        assertThat(reply.getNow(null).getResult()).isEqualTo(AppendResult.NOT_LEADER);
        assertThat(reply.getNow(null).getTerm()).isEqualTo(2);
        assertThat(reply.getNow(null).getMatchIndex()).isEqualTo(-1);
    }

    @Test
    void theRequestThatBringsANewTermIsAcknowledged() {
        var reply = send(2, 11);
        follower.term = 2;
        follower.flushIndex = 11;
        follower.replies
                .get(0)
                .complete(AppendEntriesReplyProto.newBuilder()
                        .setResult(AppendResult.SUCCESS)
                        .setTerm(1)
                        .setMatchIndex(11)
                        .build());

        assertThat(reply.getNow(null).getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(reply.getNow(null).getMatchIndex()).isEqualTo(11);
    }

    @Test
    void anOldDuplicateDoesNotReachRatisAndIsAcknowledgedAfterItsSync() {
        var first = send(1, 11);
        var second = send(1, 12);
        var again = send(1, 11);
        assertThat(follower.requests.get(2).getEntriesList()).isEmpty();
        follower.replies
                .get(2)
                .complete(AppendEntriesReplyProto.newBuilder()
                        .setTerm(1)
                        .setIsHearbeat(true)
                        .setMatchIndex(-1)
                        .build());
        assertThat(again).isNotDone();

        follower.flushIndex = 12;
        follower.complete(0);
        follower.complete(1);

        assertThat(List.of(first, second, again))
                .extracting(reply -> reply.getNow(null).getMatchIndex())
                .containsExactly(11L, 12L, 11L);
        assertThat(again.getNow(null).getIsHearbeat()).isFalse();
    }

    @Test
    void aWriteThatASnapshotHasDiscardedDoesNotBlockLaterOnes() {
        var _ = send(1, 11);
        var later = send(1, 51);
        follower.flushIndex = 51;
        follower.complete(1);

        assertThat(later).isDone();
    }

    @Test
    void aHeartbeatIsNotHeldBackAndReleasesWhatWasSyncedMeanwhile() throws IOException {
        follower.last = TermIndex.valueOf(1, 11);
        var alreadyInTheLog = send(1, 11);
        follower.complete(0);
        assertThat(alreadyInTheLog).isNotDone();
        follower.flushIndex = 11;

        var heartbeat = appends.append(AppendEntriesRequestProto.getDefaultInstance());

        follower.replies
                .get(1)
                .complete(AppendEntriesReplyProto.newBuilder()
                        .setFollowerCommit(follower.flushIndex + 1)
                        .build());
        assertThat(heartbeat.getNow(null).getFollowerCommit())
                .as("only what is synced")
                .isEqualTo(follower.flushIndex);
        assertThat(alreadyInTheLog).isDone();
    }

    @Test
    void aSecondRequestDoesNotReachRatisWhileTheFirstIsInside() {
        List<Integer> seenFromInside = new ArrayList<>();
        follower.insideAppend = () -> {
            follower.insideAppend = () -> {};
            var _ = send(2, 11);
            seenFromInside.add(follower.requests.size());
        };

        var _ = send(1, 11);

        assertThat(seenFromInside).containsExactly(1);
        assertThat(follower.requests).hasSize(2);
    }

    @Test
    void failuresAndRejectionsPassAtOnce() {
        var failed = send(1, 11);
        var rejected = send(1, 11);

        follower.replies.get(0).completeExceptionally(new IOException("disk"));
        follower.replies
                .get(1)
                .complete(AppendEntriesReplyProto.newBuilder()
                        .setResult(AppendResult.INCONSISTENCY)
                        .build());

        assertThat(failed).isCompletedExceptionally();
        assertThat(rejected.getNow(null).getResult()).isEqualTo(AppendResult.INCONSISTENCY);
    }

    private CompletableFuture<AppendEntriesReplyProto> send(long term, long index) {
        try {
            return appends.append(AppendEntriesRequestProto.newBuilder()
                    .setLeaderTerm(term)
                    .addEntries(LogEntryProto.newBuilder().setTerm(term).setIndex(index))
                    .build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A follower with ten synced entries of term 1, whose requests complete when the test says so. */
    private static final class ScriptedFollower implements DurableAppends.Follower {
        final List<AppendEntriesRequestProto> requests = new ArrayList<>();
        final List<CompletableFuture<AppendEntriesReplyProto>> replies = new ArrayList<>();
        Runnable insideAppend = () -> {};
        TermIndex last = TermIndex.valueOf(1, 10);
        long flushIndex = 10;
        long term = 1;

        void complete(int request) {
            LogEntryProto entry = requests.get(request).getEntries(0);
            replies.get(request)
                    .complete(AppendEntriesReplyProto.newBuilder()
                            .setResult(AppendResult.SUCCESS)
                            .setTerm(entry.getTerm())
                            .setMatchIndex(entry.getIndex())
                            .build());
        }

        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
            CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
            requests.add(request);
            replies.add(reply);
            insideAppend.run();
            request.getEntriesList().forEach(entry -> last = TermIndex.valueOf(entry));
            return reply;
        }

        @Override
        public TermIndex lastEntry() {
            return last;
        }

        @Override
        public boolean contains(TermIndex entry) {
            return entry.getTerm() == last.getTerm() && entry.getIndex() <= last.getIndex();
        }

        @Override
        public long flushIndex() {
            return flushIndex;
        }

        @Override
        public long term() {
            return term;
        }
    }
}
