package dev.store.server.zookeeper;

import static dev.store.api.v1.ZnodeType.ZNODE_TYPE_CONTAINER;
import static dev.store.api.v1.ZnodeType.ZNODE_TYPE_EPHEMERAL;
import static dev.store.api.v1.ZnodeType.ZNODE_TYPE_PERSISTENT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.raft.v1.ZnodeTxn;
import dev.store.server.kernel.records.ViewMemory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which writes a full tree accepts. Its node /old has 10,000 bytes. */
class ZnodeMemoryTest {
    private static final int BUDGET = 800_000;
    private static final int WITH_RESERVE = 900_000;
    private static final ZnodeOp DELETE =
            op(ZnodeOp.Type.TYPE_DELETE, "/old", 0).build();

    @Test
    void aMultiCountsWithItsNetGrowth() {
        assertThat(passes(WITH_RESERVE, txn(create(ZNODE_TYPE_PERSISTENT, 10_000), DELETE)))
                .isTrue();
        assertThat(passes(WITH_RESERVE, txn(create(ZNODE_TYPE_PERSISTENT, 10_001), DELETE)))
                .isFalse();
        assertThat(passes(WITH_RESERVE, txn(set(0), create(ZNODE_TYPE_PERSISTENT, 9_000))))
                .isTrue();
        assertThat(passes(WITH_RESERVE, txn(set(50_000), DELETE))).isTrue();
    }

    @Test
    void freedSpaceCountsOnceAndOnlyForItsOwnRequest() {
        ZnodeOp create = create(ZNODE_TYPE_PERSISTENT, 9_000);

        assertThat(passes(BUDGET, txn(set(0), set(0), DELETE, create, create))).isFalse();
        assertThat(passes(BUDGET, txn(DELETE), txn(create))).isFalse();
        assertThat(passes(BUDGET, txn(set(0), create), txn(set(0), create))).isFalse();
    }

    @Test
    void theReserveIsForSmallEphemeralNodesAndTheirParents() {
        assertThat(passes(BUDGET, txn(create(ZNODE_TYPE_EPHEMERAL, 4_000)))).isTrue();
        assertThat(passes(BUDGET, txn(create(ZNODE_TYPE_PERSISTENT, 0)))).isTrue();
        assertThat(passes(BUDGET, txn(create(ZNODE_TYPE_EPHEMERAL, 5_000)))).isFalse();
        assertThat(passes(BUDGET, txn(create(ZNODE_TYPE_PERSISTENT, 1)))).isFalse();
    }

    @Test
    void persistentNodesLeaveHalfOfTheReserve() {
        int half = (BUDGET + WITH_RESERVE) / 2;

        assertThat(passes(half, txn(create(ZNODE_TYPE_PERSISTENT, 0)))).isFalse();
        assertThat(passes(half, txn(create(ZNODE_TYPE_CONTAINER, 0)), txn(create(ZNODE_TYPE_EPHEMERAL, 0))))
                .isTrue();
        assertThat(passes(WITH_RESERVE, txn(create(ZNODE_TYPE_EPHEMERAL, 0)))).isFalse();
    }

    private static boolean passes(int heldBytes, ZnodeTxn... txns) {
        ViewMemory memory = new ViewMemory("znodes", BUDGET);
        memory.setHeldBytes(heldBytes);
        ZnodeRecord old = ZnodeRecord.newBuilder()
                .setMode(ZNODE_TYPE_PERSISTENT)
                .setData(ByteString.copyFrom(new byte[10_000]))
                .build();
        ZnodeCommand.Builder command = ZnodeCommand.newBuilder();
        command.getWritesBuilder().addAllTxns(List.of(txns));
        return ZnodeMemory.passesWhenFull(command.build(), Map.of("/old", new Znode(old, 0, 0, 0, 0))::get, memory);
    }

    private static ZnodeTxn txn(ZnodeOp... ops) {
        return ZnodeTxn.newBuilder().addAllOps(List.of(ops)).build();
    }

    private static ZnodeOp create(ZnodeType mode, int bytes) {
        return op(ZnodeOp.Type.TYPE_CREATE, "/new", bytes).setMode(mode).build();
    }

    private static ZnodeOp set(int bytes) {
        return op(ZnodeOp.Type.TYPE_SET_DATA, "/old", bytes).build();
    }

    private static ZnodeOp.Builder op(ZnodeOp.Type type, String path, int bytes) {
        return ZnodeOp.newBuilder().setType(type).setZnode(path).setData(ByteString.copyFrom(new byte[bytes]));
    }
}
