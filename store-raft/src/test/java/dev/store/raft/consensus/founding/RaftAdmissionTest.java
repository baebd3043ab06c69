package dev.store.raft.consensus.founding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.FoundingId;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which vote requests reach a node that has an empty data directory and may be a founding member. */
class RaftAdmissionTest {
    private static final UUID GROUP = new UUID(1, 2);

    private static final RaftPeerId SELF = RaftPeerId.valueOf("n2");

    private final RaftAdmission check = new RaftAdmission(
            SELF,
            RaftGroupId.valueOf(GROUP),
            () -> true,
            new OwnFounding(Path.of("unused"), FoundingId.UNKNOWN),
            new LostEntriesCheck(SELF, () -> -1));
    private final FounderGuard guard = check.founderGuard();

    @BeforeEach
    void startUndecided() {
        guard.close();
    }

    private static RequestVoteRequestProto vote(String candidate, long term, long lastEntryTerm, boolean preVote) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(candidate))
                        .setReplyId(ByteString.copyFromUtf8("n2"))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftGroupId.valueOf(GROUP).toByteString())))
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(lastEntryTerm))
                .setPreVote(preVote)
                .build();
    }

    @Test
    void theWinnerOfTheFirstElectionCanBeElectedAgainBeforeItHasSentAnything() {
        assertThat(check.refusal(vote("n1", 1, 0, false))).isNull();
        guard.noteClusterExists();

        assertThat(guard.sawFirstElection()).isTrue();
        assertThat(check.refusal(vote("n1", 1, 1, true))).isNull();
        assertThat(check.refusal(vote("n1", 2, 1, false))).isNull();
        assertThat(guard.isClosed()).isFalse();
    }

    @Test
    void aLogThatMayBeOlderThanThisProcessGetsNoVote() {
        assertThat(check.refusal(vote("n1", 1, 0, false))).isNull();

        assertThat(check.refusal(vote("n3", 2, 1, false))).isNotNull();
        assertThat(check.refusal(vote("n1", 8, 7, false))).isNotNull();
        assertThat(guard.isClosed()).isTrue();

        guard.open();
        assertThat(check.refusal(vote("n3", 2, 1, false))).isNotNull();
    }

    /** Any empty node asks for pre-votes. Only a real vote request shows that a majority had no log. */
    @Test
    void aPreVoteIsNotAFirstElection() {
        assertThat(check.refusal(vote("n1", 1, 0, true))).isNull();

        assertThat(guard.sawFirstElection()).isFalse();
        assertThat(check.refusal(vote("n1", 2, 1, false))).isNotNull();
    }

    @Test
    void aNodeThatHasTakenANewIdNeverVotesUnderTheOldOne() {
        assertThat(check.refusal(vote("n1", 1, 0, false))).isNull();
        assertThat(guard.retire()).isTrue();

        assertThat(check.refusal(vote("n1", 2, 1, false))).isNotNull();
    }
}
