package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.raft.v1.ZnodeCommand;

/**
 * A ZooKeeper session, as one connection holds it.
 *
 * @param id also the id of the session's lease
 * @param attachment the number of this connection among those of the session; 0 while the session is not stored, because
 *     its client has no permissions yet
 */
record Session(long id, ByteString password, int timeoutMs, long attachment) {
    boolean isStored() {
        return attachment > 0;
    }

    Session attached(long number) {
        return new Session(id, password, timeoutMs, number);
    }

    /** Starts a command of this connection. */
    ZnodeCommand.Builder command() {
        return ZnodeCommand.newBuilder().setSessionId(id).setAttachment(attachment);
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "0x" + Long.toHexString(id);
    }
}
