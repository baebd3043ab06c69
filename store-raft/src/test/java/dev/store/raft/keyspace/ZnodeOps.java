package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.keyspace.znode.ZnodeAcls;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.SessionRecord;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeTxn;
import dev.store.raft.v1.ZnodeWrites;
import java.util.List;
import java.util.Random;

/** Builds commands of the ZooKeeper adapter. */
public final class ZnodeOps {
    static final ByteString PASSWORD_HASH = Commands.bytes("hash");

    private ZnodeOps() {}

    public static Command open(long session) {
        return command(ZnodeCommand.newBuilder()
                .setSessionId(session)
                .setOpen(SessionRecord.newBuilder()
                        .setPasswordHash(PASSWORD_HASH)
                        .setLeaseTtlMs(5_000)));
    }

    static Command resume(long session, ByteString hash) {
        return command(ZnodeCommand.newBuilder().setSessionId(session).setResume(hash));
    }

    static Command close(long session, long attachment) {
        return command(ZnodeCommand.newBuilder()
                .setSessionId(session)
                .setAttachment(attachment)
                .setClose(true));
    }

    public static Command writes(long session, long attachment, ZnodeTxn... txns) {
        return command(ZnodeCommand.newBuilder()
                .setSessionId(session)
                .setAttachment(attachment)
                .setWrites(ZnodeWrites.newBuilder().addAllTxns(List.of(txns))));
    }

    public static ZnodeTxn txn(ZnodeOp.Builder... ops) {
        ZnodeTxn.Builder txn = ZnodeTxn.newBuilder();
        List.of(ops).forEach(txn::addOps);
        return txn.build();
    }

    public static ZnodeOp.Builder op(ZnodeOp.Type type, String path) {
        return ZnodeOp.newBuilder().setType(type).setZnode(path).setVersion(-1);
    }

    public static ZnodeOp.Builder creation(String path, ZnodeType mode) {
        return op(ZnodeOp.Type.TYPE_CREATE, path).setMode(mode);
    }

    /** A command of any kind on a few sessions and paths. Its sessions are the leases 1 to 5. */
    static Command random(Random random, TestKeyspace test) {
        long session = 1L + random.nextInt(5);
        long attachment;
        try (KeyspaceView view = test.keyspace.view()) {
            attachment = view.get(Scope.records("").key(ZnodeKeys.session(session)), 0)
                    .map(KeyRecord::version)
                    .orElse(0L);
        }
        if (attachment == 0) {
            return open(session);
        }
        return switch (random.nextInt(40)) {
            case 0 -> resume(session, PASSWORD_HASH);
            case 1 -> close(session, attachment);
            case 3 ->
                command(ZnodeCommand.newBuilder()
                        .setSessionId(session)
                        .setAttachment(attachment)
                        .setAbandon(true));
            case 2 -> writes(session, attachment - 1, randomTxn(random));
            default -> writes(session, attachment, randomTxn(random), randomTxn(random));
        };
    }

    private static ZnodeTxn randomTxn(Random random) {
        ZnodeTxn.Builder txn = ZnodeTxn.newBuilder();
        for (int left = random.nextInt(4) == 0 ? 3 : 1; left > 0; left--) {
            String path = "/k" + random.nextInt(2) + "/c".repeat(random.nextInt(3));
            ZnodeOp.Builder op = op(ZnodeOp.Type.forNumber(Math.max(1, random.nextInt(8) - 1)), path)
                    .setModeValue(1 + random.nextInt(4))
                    .setSequential(random.nextInt(20) == 0)
                    .setTtlMs(3_000)
                    .setData(Commands.bytes("data " + random.nextInt(100)));
            if (random.nextInt(10) == 0) {
                op.addAclBuilder()
                        .setPermissions(ZnodeAcls.ADMIN | random.nextInt(16))
                        .setIdentity(ZnodeAcls.ANYONE);
            }
            txn.addOps(op);
        }
        return txn.build();
    }

    private static Command command(ZnodeCommand.Builder znode) {
        return Command.newBuilder().setArea(Area.AREA_RECORDS).setZnode(znode).build();
    }
}
