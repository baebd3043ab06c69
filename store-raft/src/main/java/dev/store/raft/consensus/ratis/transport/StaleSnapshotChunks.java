package dev.store.raft.consensus.ratis.transport;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;

/**
 * Keeps a part (chunk) of a snapshot that arrives late from undoing membership changes.
 *
 * <p>Each part carries the sender's configuration. Ratis 3.3.1 applies it and discards all later configurations, even
 * if it rejects the part itself ({@code SnapshotInstallationHandler.installSnapshotImpl}). A part from a deposed
 * leader, or from a transfer that the follower no longer needs, would leave the follower with an old list of members.
 */
final class StaleSnapshotChunks {
    private StaleSnapshotChunks() {}

    /** The request, without its configuration if Ratis will not install the part. */
    static InstallSnapshotRequestProto withoutOldConfiguration(
            RaftServer.Division follower, InstallSnapshotRequestProto request) {
        boolean deposed = request.getLeaderTerm() < follower.getInfo().getCurrentTerm();
        boolean installed = follower.getRaftLog().getLastCommittedIndex()
                >= request.getSnapshotChunk().getTermIndex().getIndex();
        boolean older = request.getLastRaftConfigurationLogEntryProto().getIndex()
                < follower.getRaftConf().getLogEntryIndex();
        return deposed || (installed && older)
                ? request.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
                : request;
    }
}
