package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.v1.ZnodeStat;
import java.nio.ByteBuffer;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Writes fields in jute, ZooKeeper's serialization format. Large data is shared and not copied. */
final class JuteWriter {
    private static final int COPIED_BYTES = 512;
    /** A full buffer of this size is set aside, because doubling it needs three times its memory. */
    private static final int CHUNK_BYTES = 64 << 10;

    private ByteString done = ByteString.EMPTY;
    private ByteBuffer tail = ByteBuffer.allocate(128);

    /** A response, with its length and header. The body is sent only without an error. */
    static ByteString response(int xid, long zxid, ZnodeError error, ByteString body) {
        int headerBytes = Integer.BYTES + Long.BYTES + Integer.BYTES;
        ByteBuffer header = ByteBuffer.allocate(Integer.BYTES + headerBytes)
                .putInt(headerBytes + body.size())
                .putInt(xid)
                .putLong(zxid)
                .putInt(error.code());
        return UnsafeByteOperations.unsafeWrap(header.array()).concat(body);
    }

    JuteWriter writeBoolean(boolean value) {
        room(1).put((byte) (value ? 1 : 0));
        return this;
    }

    JuteWriter writeInt(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    JuteWriter writeLong(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    JuteWriter writeBuffer(@Nullable ByteString bytes) {
        return bytes == null ? writeInt(-1) : writeInt(bytes.size()).writeRaw(bytes);
    }

    JuteWriter writeString(String text) {
        return writeBuffer(ByteString.copyFromUtf8(text));
    }

    JuteWriter writeStrings(Collection<String> strings) {
        writeInt(strings.size());
        strings.forEach(this::writeString);
        return this;
    }

    JuteWriter writeStat(ZnodeStat stat) {
        return writeLong(stat.getCzxid())
                .writeLong(stat.getMzxid())
                .writeLong(stat.getCtime())
                .writeLong(stat.getMtime())
                .writeInt(stat.getVersion())
                .writeInt(stat.getCversion())
                .writeInt(stat.getAversion())
                .writeLong(stat.getEphemeralOwner())
                .writeInt(stat.getDataLength())
                .writeInt(stat.getNumChildren())
                .writeLong(stat.getPzxid());
    }

    /** Starts one result of a multi. */
    JuteWriter writeMultiResult(OpCode op) {
        return writeInt(op.code()).writeBoolean(false).writeInt(0);
    }

    JuteWriter writeMultiError(int code) {
        return writeInt(-1).writeBoolean(false).writeInt(code).writeInt(code);
    }

    JuteWriter writeMultiEnd() {
        return writeInt(-1).writeBoolean(true).writeInt(-1);
    }

    /** Appends fields that are already serialized. */
    JuteWriter writeRaw(ByteString bytes) {
        if (bytes.size() <= COPIED_BYTES) {
            bytes.copyTo(room(bytes.size()));
        } else {
            done = toByteString().concat(bytes);
            tail = ByteBuffer.allocate(128);
        }
        return this;
    }

    int size() {
        return done.size() + tail.position();
    }

    ByteString toByteString() {
        return done.concat(UnsafeByteOperations.unsafeWrap(tail.array(), 0, tail.position()));
    }

    private ByteBuffer room(int bytes) {
        if (tail.remaining() < bytes && tail.capacity() >= CHUNK_BYTES) {
            done = toByteString();
            tail = ByteBuffer.allocate(CHUNK_BYTES);
        } else if (tail.remaining() < bytes) {
            tail = ByteBuffer.allocate(2 * tail.capacity() + bytes).put(tail.array(), 0, tail.position());
        }
        return tail;
    }
}
