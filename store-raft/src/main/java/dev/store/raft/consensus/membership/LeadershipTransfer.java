package dev.store.raft.consensus.membership;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.consensus.datadir.RaftIds;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * A requested leadership transfer. It makes the target start an election (Raft dissertation, section 3.10). On a busy
 * machine another member may win it, including the old leader.
 *
 * @param from the old leader
 * @param target the intended new leader
 * @param anyOther whether any member other than the old leader is acceptable
 * @param term the term in which the transfer was requested
 */
record LeadershipTransfer(RaftPeerId from, RaftPeerId target, boolean anyOther, long term) {
    /**
     * Determines the result of a transfer that Ratis reported as failed.
     *
     * @param leader the current leader, if it is known
     * @return the name of the leader, if it is acceptable
     * @throws StoreException {@link ErrorCode#NO_LEADER} if the target lost an election, so that the caller retries on
     *     the winner; {@link ErrorCode#NOT_READY} if no election was held
     */
    String failed(@Nullable RaftPeerId leader, long currentTerm, String reason) {
        if (leader != null && (anyOther ? !leader.equals(from) : leader.equals(target))) {
            return RaftIds.name(leader);
        }
        throw new StoreException(
                currentTerm > term ? ErrorCode.NO_LEADER : ErrorCode.NOT_READY,
                "leadership could not be transferred to \"" + RaftIds.name(target) + "\": " + reason);
    }
}
