package dev.store.raft.keyspace;

import static dev.store.api.v1.ZnodeType.ZNODE_TYPE_CONTAINER;
import static dev.store.api.v1.ZnodeType.ZNODE_TYPE_EPHEMERAL;
import static dev.store.api.v1.ZnodeType.ZNODE_TYPE_PERSISTENT;
import static dev.store.api.v1.ZnodeType.ZNODE_TYPE_TTL;
import static dev.store.raft.keyspace.ZnodeOps.creation;
import static dev.store.raft.keyspace.ZnodeOps.op;
import static dev.store.raft.keyspace.ZnodeOps.txn;
import static dev.store.raft.keyspace.ZnodeOps.writes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.store.api.Limits;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeStat;
import dev.store.raft.v1.ZnodeTxn;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what only the state machine can show: commands that arrive late, or whose conditions have changed. */
class ZnodeCommandsTest {
    private static final long SESSION = 7;

    private final TestKeyspace test = new TestKeyspace(new MemoryStore());

    @BeforeEach
    void open() {
        test.level = OldLevels.ZOOKEEPER;
        assertThat(test.apply(ZnodeOps.open(SESSION)).getZnode().getAttachment())
                .isEqualTo(1);
    }

    private ZnodeError write(ZnodeOp.Builder... ops) {
        return ZnodeError.of(
                test.apply(writes(SESSION, 1, txn(ops))).getZnode().getTxns(0).getError());
    }

    private Znode node(String path) {
        try (KeyspaceView view = test.keyspace.view()) {
            Scope scope = Scope.records("");
            return Znode.of(
                            view.get(scope.key(RecordKey.of(RecordKind.ZNODE, path)), 0)
                                    .orElseThrow(),
                            null)
                    .withChildren(view.get(scope.key(RecordKey.of(RecordKind.ZNODE_CHILDREN, path)), 0)
                            .orElse(null));
        }
    }

    @Test
    void belowItsFeatureLevelTheCommandFailsAsOnAnOlderMember() {
        test.level = OldLevels.ZOOKEEPER - 1;

        assertThat(test.apply(ZnodeOps.open(8)).getFailure())
                .isEqualTo(test.apply(Command.getDefaultInstance()).getFailure());
    }

    @Test
    void aDelayedCommandOfThePreviousConnectionChangesNothing() {
        assertThat(test.apply(ZnodeOps.resume(SESSION, Commands.bytes("wrong"))).hasFailure())
                .isTrue();
        assertThat(test.apply(ZnodeOps.resume(SESSION, ZnodeOps.PASSWORD_HASH))
                        .getZnode()
                        .getAttachment())
                .isEqualTo(2);
        long revision = test.keyspace.revision();

        assertThat(test.applyAll(
                        writes(SESSION, 1, txn(creation("/a", ZNODE_TYPE_PERSISTENT))), ZnodeOps.close(SESSION, 1)))
                .allMatch(result -> result.getFailure().getCode().equals("STALE_OPERATION"));
        assertThat(test.keyspace.revision()).isEqualTo(revision);
    }

    @Test
    void theEndOfALeaseUpdatesTheParentsInTheSameRevision() {
        write(creation("/p", ZNODE_TYPE_PERSISTENT), creation("/p/kept", ZNODE_TYPE_PERSISTENT));
        write(creation("/p/a", ZNODE_TYPE_EPHEMERAL));

        // One entry, so the last node is not written yet when the lease ends.
        CommandResult revoked = test.applyAll(
                        writes(SESSION, 1, txn(creation("/p/b", ZNODE_TYPE_EPHEMERAL))), Commands.revoke(SESSION))
                .get(1);

        assertThat(revoked.getRevokeLease().getDeleted()).isEqualTo(3);
        assertThat(node("/p").stat())
                .extracting(ZnodeStat::getNumChildren, ZnodeStat::getCversion, ZnodeStat::getPzxid)
                .containsExactly(1, 5, revoked.getRevision());
        assertThat(test.apply(writes(SESSION, 1, txn(creation("/late", ZNODE_TYPE_PERSISTENT))))
                        .hasFailure())
                .isTrue();
    }

    @Test
    void anExpiryIsCheckedAgain() {
        write(creation("/ttl", ZNODE_TYPE_TTL).setTtlMs(1_000), creation("/box", ZNODE_TYPE_CONTAINER));
        test.wallTimeMs += 600;
        write(op(ZnodeOp.Type.TYPE_SET_DATA, "/ttl"));
        test.wallTimeMs += 600;

        assertThat(write(op(ZnodeOp.Type.TYPE_EXPIRE, "/ttl")))
                .as("changed since")
                .isNotEqualTo(ZnodeError.OK);
        assertThat(write(op(ZnodeOp.Type.TYPE_EXPIRE, "/box"))).as("never used").isNotEqualTo(ZnodeError.OK);
        write(creation("/box/a", ZNODE_TYPE_PERSISTENT));
        assertThat(write(op(ZnodeOp.Type.TYPE_EXPIRE, "/box"))).as("not empty").isNotEqualTo(ZnodeError.OK);
        write(op(ZnodeOp.Type.TYPE_DELETE, "/box/a"));
        test.wallTimeMs += 600;
        assertThat(write(op(ZnodeOp.Type.TYPE_EXPIRE, "/box"))).isEqualTo(ZnodeError.OK);
        assertThat(write(op(ZnodeOp.Type.TYPE_EXPIRE, "/ttl"))).isEqualTo(ZnodeError.OK);
    }

    @Test
    void aCommandThatReachesALimitReportsTheRequestsThatItApplied() {
        ZnodeOp.Builder[] many = new ZnodeOp.Builder[Limits.LEASE_KEYS - 2];
        Arrays.fill(many, creation("/e", ZNODE_TYPE_EPHEMERAL).setSequential(true));
        assertThat(write(many)).isEqualTo(ZnodeError.OK);
        ZnodeTxn one = txn(many[0]);

        assertThat(test.apply(writes(SESSION, 1, one, one)).getZnode().getTxnsCount())
                .isEqualTo(1);
        assertThat(test.apply(writes(SESSION, 1, one)).getFailure().getCode()).isEqualTo("TOO_LARGE");
    }

    @Test
    void aFullSessionCanReplaceAnEphemeralNodeInOneMulti() {
        test.level = OldLevels.IMPORT;
        ZnodeOp.Builder[] many = new ZnodeOp.Builder[Limits.LEASE_KEYS - 1];
        Arrays.fill(many, creation("/e", ZNODE_TYPE_EPHEMERAL).setSequential(true));
        assertThat(write(many)).isEqualTo(ZnodeError.OK);

        assertThat(write(op(ZnodeOp.Type.TYPE_DELETE, "/e0000000000"), creation("/a", ZNODE_TYPE_EPHEMERAL)))
                .isEqualTo(ZnodeError.OK);
        assertThat(test.apply(writes(SESSION, 1, txn(many[0]))).getFailure().getCode())
                .isEqualTo("TOO_LARGE");
    }

    @Test
    void aMultiCannotLoadMoreThanItsLimitButCanDeleteIt() {
        ByteString data = ByteString.copyFrom(new byte[1_000_000]);
        List<String> paths = IntStream.rangeClosed(0, Limits.ZNODE_MULTI_BYTES / data.size())
                .mapToObj(i -> "/large" + i)
                .toList();
        paths.forEach(path -> write(creation(path, ZNODE_TYPE_PERSISTENT).setData(data)));

        assertThat(write(paths.stream()
                        .map(path -> op(ZnodeOp.Type.TYPE_CHECK, path))
                        .toArray(ZnodeOp.Builder[]::new)))
                .isEqualTo(ZnodeError.BAD_ARGUMENTS);
        assertThat(write(paths.stream()
                        .map(path -> op(ZnodeOp.Type.TYPE_DELETE, path))
                        .toArray(ZnodeOp.Builder[]::new)))
                .isEqualTo(ZnodeError.OK);
    }

    @Test
    void permissionsAreThoseAtThePositionInTheLog() {
        putRecord(
                RecordKey.of(RecordKind.TOKEN, "root"),
                AccessTokenRecord.newBuilder()
                        .setHash(Commands.bytes("h".repeat(32)))
                        .addRoles("administrator"));
        putRecord(
                RecordKey.of(RecordKind.USER, "alice"),
                AccessUserRecord.newBuilder().addRoles("writer"));
        putRecord(
                RecordKey.of(RecordKind.ACCESS_MODE),
                AccessModeRecord.newBuilder().setMode(AccessMode.ACCESS_MODE_ENFORCE));
        Command write = writes(
                        SESSION, 1, txn(creation("/a", ZNODE_TYPE_PERSISTENT).setSequential(true)))
                .toBuilder()
                .setPrincipal("alice")
                .build();
        assertThat(test.apply(write).hasZnode()).isTrue();

        putRecord(
                RecordKey.of(RecordKind.USER, "alice"),
                AccessUserRecord.newBuilder().addRoles("reader"));

        assertThat(test.applyAll(write, ZnodeOps.open(8)))
                .allMatch(result -> result.getFailure().getCode().equals("PERMISSION_DENIED"));
    }

    private void putRecord(ByteString key, Message.Builder value) {
        assertThat(test.apply(
                                Commands.command(Put.newBuilder()
                                                .setKey(key)
                                                .setValue(value.build().toByteString()))
                                        .toBuilder()
                                        .setArea(Area.AREA_RECORDS)
                                        .setPrincipal("system:test")
                                        .build())
                        .hasFailure())
                .isFalse();
    }
}
