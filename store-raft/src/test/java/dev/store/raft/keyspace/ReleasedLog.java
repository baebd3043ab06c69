package dev.store.raft.keyspace;

import static dev.store.raft.keyspace.Commands.as;
import static dev.store.raft.keyspace.Commands.bytes;
import static dev.store.raft.keyspace.Commands.command;
import static dev.store.raft.keyspace.Commands.compact;
import static dev.store.raft.keyspace.Commands.deleteOp;
import static dev.store.raft.keyspace.Commands.grant;
import static dev.store.raft.keyspace.Commands.key;
import static dev.store.raft.keyspace.Commands.prefix;
import static dev.store.raft.keyspace.Commands.put;
import static dev.store.raft.keyspace.Commands.putOp;
import static dev.store.raft.keyspace.Commands.revoke;
import static dev.store.raft.keyspace.Commands.span;
import static dev.store.raft.keyspace.Commands.txn;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LockGuard;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.SortOrder;
import dev.store.api.v1.SortTarget;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.keyspace.request.TxnRequests;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.CheckpointLeases;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ExpireLeases;
import dev.store.raft.v1.GrantLease;
import dev.store.raft.v1.LeaseDeadline;
import dev.store.raft.v1.LockWaiterRecord;
import dev.store.raft.v1.LogBatch;
import dev.store.raft.v1.RenewLeases;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;

/**
 * Writes a log with commands of every kind, and the state hash after each entry. Run it once for each release, with the
 * classes of that release. The arguments are the file and the feature level of the entries.
 */
final class ReleasedLog {
    private static final long CLIENT = 77;
    private static final String LOCK = "lock";

    private final Random random = new Random(4711);
    private final TestKeyspace test = new TestKeyspace(new MemoryStore());
    private final RandomAccessCommands access = new RandomAccessCommands(random);
    private final DataOutputStream out;
    private long sequence;

    private ReleasedLog(DataOutputStream out) {
        this.out = out;
    }

    public static void main(String[] args) throws IOException {
        try (DataOutputStream out =
                new DataOutputStream(new GZIPOutputStream(Files.newOutputStream(Path.of(args[0]))))) {
            ReleasedLog log = new ReleasedLog(out);
            log.test.level = Integer.parseInt(args[1]);
            log.limits();
            for (int i = 0; i < 1_500; i++) {
                log.randomEntry();
            }
        }
    }

    private void write(List<Command> commands) throws IOException {
        LogBatch batch = test.batch(commands.toArray(Command[]::new));
        test.applyAll(commands.toArray(Command[]::new));
        out.writeInt(batch.getSerializedSize());
        out.write(batch.toByteArray());
        out.writeLong(test.keyspace.stats().stateHash());
    }

    private void write(Command... commands) throws IOException {
        write(List.of(commands));
    }

    private Command numbered(Command command) {
        return as(CLIENT, ++sequence, command);
    }

    /** Commands at their size limits, and above them. */
    private void limits() throws IOException {
        ByteString large = ByteString.copyFrom(new byte[1 << 20]);
        Txn.Builder keep = Txn.newBuilder();
        write(grant(9, 60_000));
        for (int i = 0; i < 12; i++) {
            write(command(Put.newBuilder().setKey(bytes("large" + i)).setValue(large)));
            keep.addThen(TxnOp.newBuilder()
                    .setPut(Put.newBuilder()
                            .setKey(bytes("large" + i))
                            .setKeepValue(true)
                            .setLeaseId(9)));
        }
        write(numbered(txn(keep)));
        write(numbered(Commands.delete(prefix("large"))));
        write(numbered(
                txn(Txn.newBuilder().addThen(Commands.rangeOp(prefix("large"))).addThen(putOp("a", "1")))));
        write(numbered(txn(Txn.newBuilder().addThen(deleteOp(prefix("large1"))).addThen(putOp("b", "1")))));
        write(revoke(9));
        write(grant(8, 60_000), grant(7, 60_000));
        for (int i = 0; i < 10; i++) {
            List<Command> puts = new ArrayList<>();
            for (int j = 0; j < 1_000; j++) {
                puts.add(put("many/" + i + "/" + j, "v" + j, 8));
            }
            write(puts);
        }
        write(numbered(put("many/more", "value", 8)));
        write(numbered(txn(Txn.newBuilder()
                .addThen(putOp("many/7", "value"))
                .addThen(deleteOp(prefix("many/3/")))
                .addThen(deleteOp(span("many/2", "many/5")))
                .addThen(Commands.rangeOp(span("many/4/99", "many/5/1"))))));
        write(
                put("many/6/5", "moved", 7),
                put("many/3/5", "back", 8),
                revoke(8),
                put("many/6/6", "again"),
                deletion(prefix("many/"), false));
    }

    private static Command deletion(KeySelector keys, boolean previous) {
        return Command.newBuilder()
                .setDelete(Delete.newBuilder().setKeys(keys).setReturnPrevious(previous))
                .build();
    }

    private void randomEntry() throws IOException {
        test.wallTimeMs += random.nextInt(2_000) - 100;
        test.leaseTimeMs += random.nextInt(2_000);
        List<Command> commands = new ArrayList<>();
        int count = 1 + random.nextInt(random.nextInt(5) + 1);
        for (int i = 0; i < count; i++) {
            Command.Builder command = randomCommand().toBuilder();
            if (random.nextInt(8) == 0) {
                command.setNamespace("other");
            }
            if (random.nextInt(4) == 0) {
                command.setPrincipal("somebody");
            }
            if (random.nextInt(10) == 0) {
                command.setForgetWithoutEffect(true);
            }
            if (random.nextInt(12) == 0 && (command.hasPut() || command.hasTxn())) {
                command.addGrants(
                        GrantLease.newBuilder().setLeaseId(randomLease()).setTtlMs(4_000));
                command.addRevokes(randomLease());
            }
            if (test.level >= OldLevels.ACCESS) {
                command = access.vary(command, test.wallTimeMs);
            }
            if (command.hasZnode()) {
                // The adapter gives its commands no operation ids.
                commands.add(command.build());
                continue;
            }
            boolean repeated = sequence > 0 && random.nextInt(10) == 0;
            commands.add(
                    random.nextInt(3) == 0
                            ? command.build()
                            : repeated ? as(CLIENT, sequence, command.build()) : numbered(command.build()));
        }
        write(commands);
    }

    private Command randomCommand() {
        if (test.level >= OldLevels.ZOOKEEPER && random.nextBoolean()) {
            return ZnodeOps.random(random, test);
        }
        return switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> Command.newBuilder().setPut(randomPut()).build();
            case 4, 5 -> deletion(randomKeys(), random.nextBoolean());
            case 6, 7, 8, 9 -> randomTxn();
            case 10 -> compact(1 + test.keyspace.revision() - random.nextInt(300));
            case 11 -> grant(randomLease(), 1_000 + random.nextInt(20_000));
            case 12 -> revoke(randomLease());
            case 13 -> randomLeaseCommand();
            case 14 -> enqueued();
            default ->
                Command.newBuilder()
                        .setPut(randomPut().addRequiredLocks(randomGuard()))
                        .build();
        };
    }

    private Put.Builder randomPut() {
        Put.Builder put = Put.newBuilder().setKey(bytes(randomKey())).setReturnPrevious(random.nextInt(4) == 0);
        if (random.nextInt(5) == 0) {
            return put.setKeepValue(true).setLeaseId(random.nextInt(3) == 0 ? randomLease() : 0);
        }
        put.setValue(bytes("value " + random.nextInt(1_000)));
        if (random.nextInt(6) == 0) {
            return put.setKeepLease(true);
        }
        put.setAppendRevision(!put.getReturnPrevious() && random.nextInt(8) == 0);
        return put.setLeaseId(random.nextInt(4) == 0 ? randomLease() : 0);
    }

    private Command randomTxn() {
        while (true) {
            Txn txn = randomTxn(1);
            try {
                TxnRequests.check(txn);
                return Command.newBuilder().setTxn(txn).build();
            } catch (StoreException e) {
                // An invalid transaction never reaches the log.
            }
        }
    }

    private Txn randomTxn(int depth) {
        Txn.Builder txn = Txn.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompares(randomCompare());
        }
        for (int i = random.nextInt(5); i > 0; i--) {
            txn.addThen(randomOp(depth));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addOtherwise(randomOp(depth));
        }
        if (random.nextInt(6) == 0) {
            txn.addRequiredLocks(randomGuard());
        }
        return txn.build();
    }

    private Compare randomCompare() {
        Compare.Builder compare = Compare.newBuilder().setKeys(randomKeys()).setOperatorValue(random.nextInt(6));
        return switch (random.nextInt(6)) {
            case 0 -> compare.setValue(bytes("value 5")).build();
            case 1 -> compare.setVersion(1).build();
            case 2 -> compare.setCreateRevision(test.keyspace.revision() / 2).build();
            case 3 -> compare.setModRevision(test.keyspace.revision() / 2).build();
            case 4 -> compare.setLeaseId(randomLease()).build();
            default ->
                compare.setOperator(Compare.Operator.OPERATOR_EQUAL)
                        .setExists(random.nextBoolean())
                        .build();
        };
    }

    private TxnOp randomOp(int depth) {
        TxnOp.Builder op = TxnOp.newBuilder();
        return switch (random.nextInt(depth < 3 ? 8 : 7)) {
            case 0, 1, 2 -> op.setPut(randomPut()).build();
            case 3, 4 ->
                op.setDelete(Delete.newBuilder().setKeys(randomKeys()).setReturnPrevious(random.nextBoolean()))
                        .build();
            case 5, 6 ->
                op.setRange(Range.newBuilder()
                                .setKeys(randomKeys())
                                .setSortBy(SortTarget.forNumber(random.nextInt(5)))
                                .setSortOrder(SortOrder.forNumber(random.nextInt(2)))
                                .setWithCount(random.nextBoolean())
                                .setLimit(random.nextInt(5)))
                        .build();
            default -> op.setTxn(randomTxn(depth + 1)).build();
        };
    }

    /** A command that adds an entry to the queue of a lock. */
    private Command enqueued() {
        ByteString waiter =
                LockWaiterRecord.newBuilder().setOwner("owner").build().toByteString();
        LockQueue queue = random.nextBoolean() ? LockQueue.EXCLUSIVE : LockQueue.SHARED;
        return Command.newBuilder()
                .setArea(Area.AREA_RECORDS)
                .setPut(Put.newBuilder()
                        .setKey(queue.prefix(LOCK))
                        .setValue(waiter)
                        .setAppendRevision(true)
                        .setLeaseId(random.nextBoolean() ? randomLease() : 0))
                .build();
    }

    private LockGuard randomGuard() {
        return LockGuard.newBuilder()
                .setName(LOCK)
                .setToken(1 + random.nextInt((int) test.keyspace.revision() + 1))
                .build();
    }

    private Command randomLeaseCommand() {
        List<LeaseState> leases = test.keyspace.leases();
        List<LeaseDeadline> seen = new ArrayList<>();
        for (LeaseState lease : leases) {
            if (random.nextBoolean()) {
                seen.add(LeaseDeadline.newBuilder()
                        .setLeaseId(lease.id())
                        .setEpoch(lease.epoch() + (random.nextInt(5) == 0 ? 1 : 0))
                        .setDeadlineMs(test.leaseTimeMs + random.nextInt(500) - 400)
                        .build());
            }
        }
        Command.Builder command = Command.newBuilder();
        return switch (random.nextInt(3)) {
            case 0 ->
                command.setRenewLeases(RenewLeases.newBuilder()
                                .addLeaseIds(randomLease())
                                .addLeaseIds(randomLease()))
                        .build();
            case 1 ->
                command.setCheckpointLeases(CheckpointLeases.newBuilder().addAllLeases(seen))
                        .build();
            default ->
                command.setExpireLeases(
                                ExpireLeases.newBuilder().addAllLeases(seen).setTerm(random.nextInt(3)))
                        .build();
        };
    }

    private long randomLease() {
        return 1L + random.nextInt(6);
    }

    private String randomKey() {
        return "k" + random.nextInt(30);
    }

    private KeySelector randomKeys() {
        return switch (random.nextInt(4)) {
            case 0, 1 -> key(randomKey());
            case 2 -> prefix("k" + random.nextInt(4));
            default -> span("k1", "k2" + random.nextInt(9));
        };
    }
}
