package dev.store.raft.consensus.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Delete;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.consensus.Cluster;
import dev.store.raft.keyspace.ZnodeOps;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ZnodeOp;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests {@link DiskSpace}. */
class DiskSpaceTest {
    private static final Command PUT = Cluster.put("k", "v");

    private long free = 10L << 30;
    private final DiskSpace space = new DiskSpace(Path.of("data"), () -> free);

    @Test
    void warnsEarlyAboutLowSpaceAndStillAcceptsWrites() {
        poll(DiskSpace.LOW_BYTES);
        assertThat(space.problems()).isEmpty();

        poll(DiskSpace.LOW_BYTES - 1);

        assertThat(space.problems())
                .singleElement()
                .asString()
                .contains("1023 MiB free", "expected: at least 1024 MiB");
        assertThatCode(() -> space.requireSpace(PUT)).doesNotThrowAnyException();
    }

    @Test
    void rejectsPutsBeforeTheDiskIsFull() {
        poll(DiskSpace.SHORT_BYTES - 1);

        for (Command command : new Command[] {PUT, txn(put()), record(5_000), znode(ZnodeType.ZNODE_TYPE_PERSISTENT)}) {
            assertThatThrownBy(() -> space.requireSpace(command))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE))
                    .hasMessageContaining("255 MiB free (expected: at least 256 MiB");
        }
        assertThat(space.problems()).singleElement().asString().contains("writes that add data are rejected");
    }

    @Test
    void writesThatFreeSpaceOrKeepLocksAliveAreAlwaysAccepted() {
        poll(0);

        Command delete =
                Command.newBuilder().setDelete(Delete.getDefaultInstance()).build();
        TxnOp deletion =
                TxnOp.newBuilder().setDelete(Delete.getDefaultInstance()).build();
        assertThatCode(() -> {
                    space.requireSpace(delete);
                    space.requireSpace(txn(deletion));
                    space.requireSpace(record(100));
                    space.requireSpace(znode(ZnodeType.ZNODE_TYPE_EPHEMERAL));
                    space.requireSpace(
                            ZnodeOps.writes(1, 1, ZnodeOps.txn(ZnodeOps.op(ZnodeOp.Type.TYPE_DELETE, "/a"))));
                    space.requireSpace(ZnodeOps.writes(
                            1,
                            1,
                            ZnodeOps.txn(
                                    ZnodeOps.op(ZnodeOp.Type.TYPE_DELETE, "/a"),
                                    ZnodeOps.creation("/b", ZnodeType.ZNODE_TYPE_PERSISTENT))));
                })
                .doesNotThrowAnyException();
    }

    private static Command znode(ZnodeType mode) {
        return ZnodeOps.writes(1, 1, ZnodeOps.txn(ZnodeOps.creation("/a", mode)));
    }

    @Test
    void acceptsPutsAgainOnceThereIsClearlyEnoughSpace() {
        poll(DiskSpace.SHORT_BYTES - 1);
        poll(DiskSpace.SHORT_BYTES + 1);
        assertThatThrownBy(() -> space.requireSpace(PUT)).isInstanceOf(StoreException.class);

        poll(2 * DiskSpace.SHORT_BYTES);

        assertThatCode(() -> space.requireSpace(PUT)).doesNotThrowAnyException();
    }

    @Test
    void rejectsPutsWhenAMajorityWouldFillUp() {
        poll(DiskSpace.LOW_BYTES);
        space.updateVoters(3, 1);
        assertThatCode(() -> space.requireSpace(PUT)).doesNotThrowAnyException();

        space.updateVoters(3, 2);

        assertThatThrownBy(() -> space.requireSpace(PUT)).hasMessageContaining("disks: nearly full");
        space.updateVoters(3, 0);
        assertThatCode(() -> space.requireSpace(PUT)).doesNotThrowAnyException();
    }

    private void poll(long bytes) {
        free = bytes;
        space.check();
    }

    private static TxnOp put() {
        return TxnOp.newBuilder().setPut(Put.getDefaultInstance()).build();
    }

    private static TxnOp nested(TxnOp operation) {
        return TxnOp.newBuilder()
                .setTxn(Txn.newBuilder().addOtherwise(operation))
                .build();
    }

    private static Command txn(TxnOp operation) {
        return Command.newBuilder()
                .setTxn(Txn.newBuilder().addThen(nested(operation)))
                .build();
    }

    private static Command record(int bytes) {
        return Command.newBuilder()
                .setArea(Area.AREA_RECORDS)
                .setPut(Put.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])))
                .build();
    }
}
