package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import java.util.Objects;

/**
 * The first frame of a connection. Its last zxid is not kept: opening or resuming a session commits a command, after which this
 * member has every change that the client can have seen.
 *
 * @param timeoutMs the session timeout that the client asks for
 * @param sessionId the session to resume; 0 for a new one
 * @param hasReadOnly whether the frame has the last field, which older clients neither send nor expect
 */
record Handshake(int timeoutMs, long sessionId, ByteString password, boolean hasReadOnly) {
    static final int PASSWORD_BYTES = 16;

    static Handshake decode(ByteBuf frame) {
        JuteReader in = new JuteReader(frame);
        // The protocol version and the last zxid.
        in.readInt();
        in.readLong();
        return new Handshake(
                in.readInt(),
                in.readLong(),
                Objects.requireNonNullElse(in.readBuffer(), ByteString.EMPTY),
                in.hasMore());
    }

    ByteString accepted(Session session) {
        return response(session.timeoutMs(), session.id(), session.password());
    }

    /** Java clients and kazoo recognize an expired session by the timeout, and Go clients by the id. */
    ByteString expired() {
        return response(0, 0, ByteString.copyFrom(new byte[PASSWORD_BYTES]));
    }

    private ByteString response(int agreedTimeoutMs, long id, ByteString secret) {
        JuteWriter body = new JuteWriter()
                .writeInt(0)
                .writeInt(agreedTimeoutMs)
                .writeLong(id)
                .writeBuffer(secret);
        if (hasReadOnly) {
            body.writeBoolean(false);
        }
        return new JuteWriter().writeBuffer(body.toByteString()).toByteString();
    }
}
