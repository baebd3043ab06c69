package dev.store.raft.consensus.founding;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this member was started on an older copy of its data directory, such as a volume snapshot. The leader's
 * requests list the commit index that each member has reported, and a member reports only what it has synced. A log that
 * ends before that index has lost entries. This member then helps to elect no candidate that lacks them, itself included.
 */
public final class LostEntriesCheck {
    private static final Logger LOG = LoggerFactory.getLogger(LostEntriesCheck.class);

    /** Catching up takes seconds, which is too short for an operator or an alert to notice. */
    private static final long REPORT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ByteString self;
    private final LongSupplier lastIndex;
    private volatile @Nullable Loss loss;

    /** Only the first report can be older than this process. */
    private volatile boolean checked;

    private record Loss(long committed, String problem, long atNanos) {}

    /** @param lastIndex supplies the last index of the log or the snapshot; -1 for an empty data directory */
    public LostEntriesCheck(RaftPeerId self, LongSupplier lastIndex) {
        this.self = self.toByteString();
        this.lastIndex = lastIndex;
    }

    /** Looks at a leader's request before it is handled. */
    void inspect(AppendEntriesRequestProto append) {
        if (checked) {
            return;
        }
        for (CommitInfoProto reported : append.getCommitInfosList()) {
            if (reported.getServer().getId().equals(self)) {
                compare(reported.getCommitIndex(), lastIndex.getAsLong());
                checked = true;
            }
        }
    }

    /** Whether a leader's request shows that this member once had more entries than it has now. */
    boolean isShownBy(AppendEntriesRequestProto append) {
        long last = lastIndex.getAsLong();
        return last >= 0
                && append.getCommitInfosList().stream()
                        .anyMatch(reported ->
                                reported.getServer().getId().equals(self) && reported.getCommitIndex() > last);
    }

    private void compare(long committed, long last) {
        if (last >= 0 && last < committed) {
            String problem = "this member lost entries that it had acknowledged: its log ended at index " + last
                    + " (expected: at least " + committed + "). Its data directory was rolled back to an older copy, or"
                    + " its disk ignores syncs. The leader sends the entries again. Never start a member from a disk"
                    + " image or volume snapshot, because a leader failure could then lose writes";
            loss = new Loss(committed, problem, System.nanoTime());
            LOG.warn("{}", problem);
        }
    }

    /** Whether a candidate's log ends before an entry that this member has lost. */
    boolean lacksLostEntries(RequestVoteRequestProto vote) {
        Loss known = loss;
        return known != null && vote.getCandidateLastEntry().getIndex() < known.committed;
    }

    List<String> problems() {
        Loss known = loss;
        return known == null || System.nanoTime() - known.atNanos > REPORT_NANOS ? List.of() : List.of(known.problem);
    }
}
