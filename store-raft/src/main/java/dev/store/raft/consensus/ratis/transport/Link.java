package dev.store.raft.consensus.ratis.transport;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * The leader's end of an open replication link, which is a connection to a follower that carries AppendEntries messages
 * without gRPC; see {@link LinkProtocol}. No method blocks.
 */
public interface Link {
    /** Sends a request. A failure closes the link. */
    void send(AppendEntriesRequestProto request);

    /** Whether the link's send buffer is nearly empty. */
    boolean isWritable();

    void close();

    /** Receives the events of one attempt to open a link, in order. */
    interface Listener {
        /** The follower has accepted the link. */
        void opened(Link link);

        /** The follower has synced the entries of a request. */
        void acknowledged(AppendEntriesReplyProto reply);

        /** The link has closed, or could not be opened. This is the last event. */
        void closed();
    }
}
