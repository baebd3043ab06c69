package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeIdentity;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeTxn;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.DecoderException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decodes the frames that follow the handshake. It throws {@link DecoderException} for a malformed frame. */
final class RequestDecoder {
    /** ZooKeeper keeps a TTL in 40 bits. */
    private static final long MAX_TTL_MS = (1L << 40) - 1;

    private RequestDecoder() {}

    static Request decode(ByteBuf frame) {
        JuteReader in = new JuteReader(frame);
        int xid = in.readInt();
        OpCode op = OpCode.of(in.readInt());
        Request.Body body = body(op, in);
        return new Request(xid, op, body, in.memoryBytes());
    }

    private static Request.Body body(OpCode op, JuteReader in) {
        return switch (op) {
            case EXISTS, GET_DATA, GET_CHILDREN, GET_CHILDREN2 ->
                new Request.Read(op, in.readString(), in.readBoolean());
            case GET_ACL, SYNC, GET_EPHEMERALS, GET_ALL_CHILDREN_NUMBER -> new Request.Read(op, in.readString(), false);
            case ADD_WATCH -> new Request.AddWatch(in.readString(), in.readInt());
            case CHECK_WATCHES, REMOVE_WATCHES ->
                new Request.FindWatches(in.readString(), in.readInt(), op == OpCode.REMOVE_WATCHES);
            case PING, WHO_AM_I, CLOSE_SESSION, RECONFIG, SASL, UNKNOWN -> new Request.Empty();
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL, DELETE, SET_DATA, SET_ACL, CHECK ->
                new Request.Write(
                        List.of(op), ZnodeTxn.newBuilder().addOps(write(op, in)).build());
            case MULTI -> multi(in);
            case MULTI_READ -> multiRead(in);
            case AUTH -> auth(in);
            case SET_WATCHES, SET_WATCHES2 -> setWatches(in, op == OpCode.SET_WATCHES2);
        };
    }

    private static ZnodeOp.Builder write(OpCode code, JuteReader in) {
        ZnodeOp.Builder op = ZnodeOp.newBuilder().setZnode(in.readString());
        return switch (code) {
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL -> create(acl(data(op, in), in), in, code);
            case DELETE -> op.setType(ZnodeOp.Type.TYPE_DELETE).setVersion(in.readInt());
            case CHECK -> op.setType(ZnodeOp.Type.TYPE_CHECK).setVersion(in.readInt());
            case SET_DATA -> data(op, in).setType(ZnodeOp.Type.TYPE_SET_DATA).setVersion(in.readInt());
            case SET_ACL -> acl(op, in).setType(ZnodeOp.Type.TYPE_SET_ACL).setVersion(in.readInt());
            default -> throw unexpected(code);
        };
    }

    private static ZnodeOp.Builder data(ZnodeOp.Builder op, JuteReader in) {
        ByteString data = in.readBuffer();
        return data == null ? op : op.setData(data);
    }

    private static ZnodeOp.Builder acl(ZnodeOp.Builder op, JuteReader in) {
        return op.addAllAcl(in.readList(entry -> ZnodeAcl.newBuilder()
                .setPermissions(entry.readInt())
                .setIdentity(
                        ZnodeIdentity.newBuilder().setScheme(entry.readString()).setText(entry.readString()))
                .build()));
    }

    /** The flags are the numbers of ZooKeeper's CreateMode. */
    private static ZnodeOp.Builder create(ZnodeOp.Builder op, JuteReader in, OpCode code) {
        int flags = in.readInt();
        long ttlMs = code == OpCode.CREATE_TTL ? in.readLong() : -1;
        ZnodeType mode = switch (flags) {
            case 1, 3 -> ZnodeType.ZNODE_TYPE_EPHEMERAL;
            case 4 -> ZnodeType.ZNODE_TYPE_CONTAINER;
            case 5, 6 -> ZnodeType.ZNODE_TYPE_TTL;
            default -> ZnodeType.ZNODE_TYPE_PERSISTENT;
        };
        boolean validTtl = mode == ZnodeType.ZNODE_TYPE_TTL ? ttlMs > 0 && ttlMs <= MAX_TTL_MS : ttlMs < 0;
        if (flags < 0 || flags > 6 || !validTtl) {
            op.setError(ZnodeError.BAD_ARGUMENTS.code());
        }
        return op.setType(ZnodeOp.Type.TYPE_CREATE)
                .setMode(mode)
                .setSequential(flags == 2 || flags == 3 || flags == 6)
                .setTtlMs(Math.max(0, ttlMs));
    }

    private static Request.Write multi(JuteReader in) {
        List<OpCode> codes = new ArrayList<>();
        ZnodeTxn.Builder txn = ZnodeTxn.newBuilder();
        for (OpCode op = nextInMulti(in); op != null; op = nextInMulti(in)) {
            if (op == OpCode.SET_ACL) {
                throw unexpected(op);
            }
            codes.add(op);
            txn.addOps(write(op, in));
        }
        return new Request.Write(codes, txn.build());
    }

    private static Request.MultiRead multiRead(JuteReader in) {
        List<Request.Read> reads = new ArrayList<>();
        for (OpCode op = nextInMulti(in); op != null; op = nextInMulti(in)) {
            if (op != OpCode.GET_DATA && op != OpCode.GET_CHILDREN) {
                throw unexpected(op);
            }
            reads.add(new Request.Read(op, in.readString(), false));
            // ZooKeeper sets no watch in a multi.
            in.readBoolean();
        }
        return new Request.MultiRead(reads);
    }

    /** The code of the next operation; null after the last. */
    private static @Nullable OpCode nextInMulti(JuteReader in) {
        OpCode op = OpCode.of(in.readInt());
        boolean done = in.readBoolean();
        // The error field matters only in responses.
        in.readInt();
        return done ? null : op;
    }

    private static Request.Auth auth(JuteReader in) {
        // The type is always 0.
        in.readInt();
        return new Request.Auth(in.readString(), Objects.requireNonNullElse(in.readBuffer(), ByteString.EMPTY));
    }

    private static Request.SetWatches setWatches(JuteReader in, boolean persistent) {
        return new Request.SetWatches(
                in.readLong(),
                in.readList(JuteReader::readString),
                in.readList(JuteReader::readString),
                in.readList(JuteReader::readString),
                persistent ? in.readList(JuteReader::readString) : List.of(),
                persistent ? in.readList(JuteReader::readString) : List.of());
    }

    private static DecoderException unexpected(OpCode op) {
        return new DecoderException("a multi cannot contain the operation " + op.title());
    }
}
