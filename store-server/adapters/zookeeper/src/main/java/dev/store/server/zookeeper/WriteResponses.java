package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.v1.ZnodeOpResult;
import dev.store.raft.v1.ZnodeTxnResult;

/** Serializes the results of writes. */
final class WriteResponses {
    private WriteResponses() {}

    /** The error in the response's header. A multi reports errors in its body. */
    static ZnodeError error(Request request, ZnodeTxnResult result) {
        return request.op() == OpCode.MULTI ? ZnodeError.OK : ZnodeError.of(result.getError());
    }

    static ByteString body(Request request, ZnodeTxnResult result) {
        Request.Write write = (Request.Write) request.body();
        JuteWriter out = new JuteWriter();
        if (request.op() != OpCode.MULTI) {
            return result.getError() == 0 ? one(write, 0, result, out).toByteString() : ByteString.EMPTY;
        }
        // A multi that exceeds a limit has a result for the operation that did so.
        int failed = Math.min(result.getOpsCount(), write.ops().size() - 1);
        for (int i = 0; i < write.ops().size(); i++) {
            if (result.getError() == 0) {
                OpCode op = write.ops().get(i);
                one(write, i, result, out.writeMultiResult(isCreateWithStat(op) ? OpCode.CREATE2 : op));
            } else if (i == failed) {
                out.writeMultiError(result.getError());
            } else {
                out.writeMultiError((i < failed ? ZnodeError.OK : ZnodeError.RUNTIME_INCONSISTENCY).code());
            }
        }
        return out.writeMultiEnd().toByteString();
    }

    private static JuteWriter one(Request.Write write, int index, ZnodeTxnResult result, JuteWriter out) {
        OpCode op = write.ops().get(index);
        ZnodeOpResult done = result.getOps(index);
        if (op == OpCode.CREATE || isCreateWithStat(op)) {
            out.writeString(write.txn().getOps(index).getZnode() + done.getSuffix());
        }
        return isCreateWithStat(op) || op == OpCode.SET_DATA || op == OpCode.SET_ACL
                ? out.writeStat(done.getStat())
                : out;
    }

    private static boolean isCreateWithStat(OpCode op) {
        return op == OpCode.CREATE2 || op == OpCode.CREATE_CONTAINER || op == OpCode.CREATE_TTL;
    }
}
