package dev.store.raft.keyspace.apply;

import static dev.store.raft.keyspace.Commands.command;
import static dev.store.raft.keyspace.Commands.deleteOp;
import static dev.store.raft.keyspace.Commands.grant;
import static dev.store.raft.keyspace.Commands.prefix;
import static dev.store.raft.keyspace.Commands.putOp;
import static dev.store.raft.keyspace.Commands.revoke;
import static dev.store.raft.keyspace.Commands.txn;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.Delete;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.Commands;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.ZnodeOps;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.storage.RocksStore;
import dev.store.raft.storage.StorageOptions;
import dev.store.raft.v1.CheckpointLeases;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ExpireLeases;
import dev.store.raft.v1.LeaseDeadline;
import dev.store.raft.v1.LogBatch;
import dev.store.raft.v1.RenewLeases;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeResult;
import dev.store.raft.v1.ZnodeTxn;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * A program that runs with half the heap of a node. It applies commands of every kind at their maximum size, including
 * deletions and lease expiries whose values are larger than the heap.
 */
public final class SmallHeap implements AutoCloseable {
    public static final int HEAP_MEBIBYTES = 256;

    private static final int VALUES = 270;
    /** The number of maximum-size values that the commands of one entry may write. */
    private static final int KEPT = (int) (EntryBudget.BYTES / 3 / Limits.VALUE_BYTES);

    private static final int BATCH = 10_000;
    /** Ids of leases that only the command that removes them refers to. */
    private static final long REVOKED = EntryBudget.LEASES;

    private static final long EXPIRED = EntryBudget.LEASES - 1;
    private static final long ALSO_REVOKED = EntryBudget.LEASES - 2;

    private final Random random = new Random(1);
    private final StoredKeyspace keyspace;
    private long leaseTimeMs = 1_000;

    private SmallHeap(Path directory) {
        StorageOptions sizes = new StorageOptions(8 << 20, 64 << 20, 2);
        this.keyspace = StoredKeyspace.open(
                RocksStore.open(directory, sizes, SmallHeap::fail),
                new StoredKeyspace.Observers(
                        new IgnoredChanges(), LeaseObserver.NONE, Runnable::run, failure -> fail(failure.toString())),
                1 << 20);
    }

    /** Applies commands of each named kind, and prints the name on success. */
    public static void main(String[] args) throws Exception {
        try (SmallHeap member = new SmallHeap(Path.of(args[0]))) {
            for (int i = 1; i < args.length; i++) {
                member.apply(Command.KindCase.valueOf(args[i]));
                System.out.println(args[i]);
            }
        }
        // Each start reloads the state that a member keeps in memory.
        try (SmallHeap again = new SmallHeap(Path.of(args[0]))) {
            long revision = again.keyspace.revision();
            again.apply(Commands.as(1, 1, Commands.put("many/0", "value")));
            expect(revision, again.keyspace.revision());
        }
    }

    private void apply(Command.KindCase kind) {
        switch (kind) {
            case PUT -> {
                largeValues(KEPT, 0);
                LogBatch.Builder puts = LogBatch.newBuilder();
                for (int i = 0; i < KEPT; i++) {
                    puts.addCommands(command(Put.newBuilder().setKey(large(i)).setKeepValue(true)));
                }
                expect(0, apply(puts).stream().filter(CommandResult::hasFailure).count());
            }
            case DELETE -> deletions();
            case TXN -> transactions();
            case COMPACT ->
                // Compacts everything that the deletions have left. The rows are removed at once here.
                expect(1, apply(Commands.compact(keyspace.revision())).hasEmpty() ? 1 : 0);
            case GRANT_LEASE -> {
                grantAll();
                expectRoomOnlyWithALargerHeap(grant(EntryBudget.LEASES + 1, 1_000));
                apply(Commands.revoke(EntryBudget.LEASES + 1));
                expect(EntryBudget.LEASES, keyspace.leaseCounts().getOrDefault("default", 0L));
            }
            case RENEW_LEASES -> {
                RenewLeases.Builder all = RenewLeases.newBuilder();
                for (long id = 1; id <= Limits.KEEPALIVE_LEASES; id++) {
                    all.addLeaseIds(id);
                }
                Command renew = Command.newBuilder().setRenewLeases(all).build();
                expect(Limits.KEEPALIVE_LEASES, apply(renew).getLeases().getLeaseIdsCount());
            }
            case CHECKPOINT_LEASES -> {
                CheckpointLeases.Builder all = CheckpointLeases.newBuilder();
                for (long id = 1; id <= Limits.KEEPALIVE_LEASES; id++) {
                    all.addLeases(due(id));
                }
                Command checkpoint =
                        Command.newBuilder().setCheckpointLeases(all).build();
                expect(Limits.KEEPALIVE_LEASES, apply(checkpoint).getLeases().getLeaseIdsCount());
            }
            case REVOKE_LEASE -> {
                longKeys(REVOKED);
                longKeys(ALSO_REVOKED);
                List<CommandResult> results =
                        apply(LogBatch.newBuilder().addCommands(revoke(REVOKED)).addCommands(revoke(ALSO_REVOKED)));
                expect(Limits.LEASE_KEYS, results.get(0).getRevokeLease().getDeleted());
                expectFailure(ErrorCode.OVERLOADED, results.get(1));
            }
            case EXPIRE_LEASES -> {
                largeValues(VALUES, EXPIRED);
                leaseTimeMs += 2_000;
                Command expire = Command.newBuilder()
                        .setExpireLeases(ExpireLeases.newBuilder().addLeases(due(EXPIRED)))
                        .build();
                expect(1, apply(expire).getLeases().getLeaseIdsCount());
                expect(0, apply(delete("large/")).getDelete().getDeleted());
            }
            case ZNODE -> znodes();
            case IMPORT_BATCH -> imports();
            case KIND_NOT_SET -> throw new IllegalArgumentException("kind: none");
        }
    }

    /** One multi deletes more data than fits into the heap. */
    private void znodes() {
        // Other kinds may have left the maximum number of leases.
        long session = 1;
        apply(revoke(session));
        expect(1, applyZnode(ZnodeOps.open(session)).getAttachment());
        ZnodeTxn.Builder deletions = ZnodeTxn.newBuilder();
        for (int i = 0; i < VALUES; i++) {
            byte[] data = new byte[Limits.ZOOKEEPER_REQUEST_BYTES];
            random.nextBytes(data);
            ZnodeOp.Builder create = ZnodeOps.creation("/" + i, ZnodeType.ZNODE_TYPE_EPHEMERAL);
            applyZnode(ZnodeOps.writes(session, 1, ZnodeOps.txn(create.setData(ByteString.copyFrom(data)))));
            deletions.addOps(ZnodeOps.op(ZnodeOp.Type.TYPE_DELETE, "/" + i));
        }
        expect(
                VALUES,
                applyZnode(ZnodeOps.writes(session, 1, deletions.build()))
                        .getTxns(0)
                        .getOpsCount());
        expect(1, apply(revoke(session)).getRevokeLease().getDeleted());
    }

    /** One import replaces and deletes more data than fits into the heap. */
    private void imports() {
        largeValues(VALUES, 0);
        Command.Builder command = Command.newBuilder();
        ImportBatch.Builder batch =
                command.getImportBatchBuilder().getBatchBuilder().setSourceRevision(1);
        batch.getScopeBuilder().setPrefix(Commands.bytes("large/"));
        for (int i = 0; i < VALUES; i++) {
            batch.addKeysBuilder()
                    .setKey(large(i))
                    .setCreateRevision(1)
                    .setModRevision(1)
                    .setVersion(1)
                    .setDelete(i % 2 == 0);
        }
        expect(1, apply(command.build()).getImported() ? 1 : 0);
        expect(VALUES / 2, apply(delete("large/")).getDelete().getDeleted());
    }

    private ZnodeResult applyZnode(Command command) {
        return apply(command).getZnode();
    }

    private void deletions() {
        manyKeys(EntryBudget.CHANGES + 1);
        expectFailure(ErrorCode.TOO_LARGE, apply(delete("many/")));
        expect(1, apply(delete("many/0")).getDelete().getDeleted());
        expect(EntryBudget.CHANGES, apply(delete("many/")).getDelete().getDeleted());
        largeValues(VALUES, 0);
        expect(VALUES, apply(delete("large/")).getDelete().getDeleted());
    }

    private void transactions() {
        largeValues(KEPT, 0);
        Txn.Builder keep = Txn.newBuilder();
        for (int i = 0; i < KEPT; i++) {
            keep.addThen(
                    TxnOp.newBuilder().setPut(Put.newBuilder().setKey(large(i)).setKeepValue(true)));
        }
        expect(KEPT, apply(txn(keep)).getTxn().getResultsCount());

        LogBatch.Builder reads = LogBatch.newBuilder();
        for (int i = 0; i < 100; i++) {
            reads.addCommands(txn(Txn.newBuilder()
                    .addThen(Commands.rangeOp(prefix("large/1")))
                    .addThen(putOp("read" + i, "value"))));
        }
        long succeeded = apply(reads).stream().filter(CommandResult::hasTxn).count();
        expect(1, succeeded > 10 && succeeded < 100 ? 1 : 0);

        Txn.Builder deletions = Txn.newBuilder().addThen(putOp("other", "value"));
        for (int i = 0; i < 10; i++) {
            deletions.addThen(deleteOp(prefix("large/" + i)));
        }
        expect(11, apply(txn(deletions)).getTxn().getResultsCount());
        expect(0, apply(delete("large/")).getDelete().getDeleted());
    }

    private static ByteString large(int number) {
        return Commands.bytes("large/" + number);
    }

    /** Values that cannot be compressed. */
    private void largeValues(int count, long lease) {
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[Limits.VALUE_BYTES];
            random.nextBytes(value);
            apply(command(Put.newBuilder()
                    .setKey(large(i))
                    .setValue(ByteString.copyFrom(value))
                    .setLeaseId(lease)));
        }
    }

    private void manyKeys(int count) {
        LogBatch.Builder batch = LogBatch.newBuilder();
        for (int i = 0; i < count; i++) {
            Command put = Commands.put("many/" + (i == 0 ? "0" : "k" + i), "value");
            batch.addCommands(i < SessionTable.MAX_SESSIONS ? Commands.as(i + 1, 1, put) : put);
            if (batch.getCommandsCount() == BATCH || i == count - 1) {
                apply(batch);
                batch = LogBatch.newBuilder();
            }
        }
        expectRoomOnlyWithALargerHeap(Commands.as(SessionTable.MAX_SESSIONS + 1, 1, Commands.put("many/0", "value")));
    }

    private void expectRoomOnlyWithALargerHeap(Command command) {
        expectFailure(ErrorCode.OVERLOADED, apply(command));
        expect(
                0,
                apply(LogBatch.newBuilder().setHeapFactor(2).addCommands(command))
                                .get(0)
                                .hasFailure()
                        ? 1
                        : 0);
    }

    /** Attaches the maximum number of keys to the lease, each of the maximum length. */
    private void longKeys(long lease) {
        for (int i = 0; i < Limits.LEASE_KEYS; i += 500) {
            LogBatch.Builder batch = LogBatch.newBuilder();
            for (int j = i; j < i + 500; j++) {
                byte[] key = new byte[Limits.KEY_BYTES];
                random.nextBytes(key);
                batch.addCommands(command(
                        Put.newBuilder().setKey(ByteString.copyFrom(key)).setLeaseId(lease)));
            }
            apply(batch);
        }
    }

    private void grantAll() {
        for (int from = 1; from <= EntryBudget.LEASES; from += BATCH) {
            LogBatch.Builder batch = LogBatch.newBuilder();
            for (int id = from; id < from + BATCH; id++) {
                batch.addCommands(grant(id, 1_000));
            }
            apply(batch);
        }
    }

    private LeaseDeadline due(long lease) {
        return LeaseDeadline.newBuilder()
                .setLeaseId(lease)
                .setEpoch(keyspace.lease(lease).orElseThrow().epoch())
                .setDeadlineMs(leaseTimeMs)
                .build();
    }

    private static Command delete(String prefix) {
        return Command.newBuilder()
                .setDelete(Delete.newBuilder().setKeys(prefix(prefix)))
                .build();
    }

    private CommandResult apply(Command command) {
        return apply(LogBatch.newBuilder().addCommands(command)).get(0);
    }

    private List<CommandResult> apply(LogBatch.Builder batch) {
        LogPosition next = new LogPosition(1, keyspace.applied().index() + 1);
        return keyspace.apply(
                next,
                batch.setLevel(FeatureLevel.NEWEST).setLeaseTimeMs(leaseTimeMs).build());
    }

    private static void expect(long expected, long actual) {
        if (actual != expected) {
            throw new AssertionError(actual + " (expected: " + expected + ")");
        }
    }

    private static void expectFailure(ErrorCode expected, CommandResult actual) {
        if (!actual.getFailure().getCode().equals(expected.name())) {
            throw new AssertionError(actual + " (expected: " + expected + ")");
        }
    }

    private static void fail(String reason) {
        throw new AssertionError(reason);
    }

    @Override
    public void close() {
        keyspace.close();
    }

    private record IgnoredChanges() implements AppliedListener {
        @Override
        public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {}

        @Override
        public void onSnapshotInstalled(long currentRevision, long compactRevision) {}
    }
}
