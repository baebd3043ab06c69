package dev.store.compat.differential.zookeeper;

import com.google.protobuf.ByteString;
import org.apache.zookeeper.proto.ConnectRequest;

/**
 * The first frame of a connection.
 *
 * @param sessionId 0 for a new session
 * @param lastByte the byte {@code readOnly}, or nothing, as Go's client and old clients send
 */
record Handshake(long lastZxid, int timeoutMillis, long sessionId, ByteString password, ByteString lastByte) {
    static final ByteString NO_PASSWORD = ByteString.copyFrom(new byte[16]);
    /** Asks for a new session with the server's longest timeout. */
    static final Handshake NEW = new Handshake(0, Integer.MAX_VALUE, 0, NO_PASSWORD, ByteString.copyFrom(new byte[1]));

    Handshake withLastZxid(long zxid) {
        return new Handshake(zxid, timeoutMillis, sessionId, password, lastByte);
    }

    Handshake withTimeout(int millis) {
        return new Handshake(lastZxid, millis, sessionId, password, lastByte);
    }

    Handshake withSession(long id, ByteString secret) {
        return new Handshake(lastZxid, timeoutMillis, id, secret, lastByte);
    }

    Handshake withLastByte(byte... bytes) {
        return new Handshake(lastZxid, timeoutMillis, sessionId, password, ByteString.copyFrom(bytes));
    }

    ByteString encode() {
        ByteString bytes = Request.encode(
                new ConnectRequest(0, lastZxid, timeoutMillis, sessionId, password.toByteArray(), false));
        return bytes.substring(0, bytes.size() - 1).concat(lastByte);
    }
}
