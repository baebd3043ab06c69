package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Range;
import dev.store.api.v1.Txn;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.BarrierPartyRecord;
import dev.store.raft.v1.BarrierRecord;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.OpenBarrier;
import dev.store.server.kernel.records.RecordCommand;
import java.util.Map;

/** Builds the transactions of double barriers. Each is one command. */
final class BarrierCommands {
    private static final String OPEN = "open";
    private static final String LATCH = "latch";

    private BarrierCommands() {}

    /**
     * A party of a barrier.
     *
     * @param caller the caller that acts for this party
     * @param parties the number of parties that it waits for
     * @param call a random id of this call
     */
    record Party(Caller caller, LockId barrier, String owner, long leaseId, int parties, long call) {
        ByteString key() {
            return RecordKey.of(
                    RecordKind.BARRIER_PARTY, barrier.name(), number(parties), Long.toHexString(leaseId), owner);
        }
    }

    static ByteString openKey(String name) {
        return RecordKey.of(RecordKind.BARRIER, name, OPEN);
    }

    static ByteString latchKey(String name) {
        return RecordKey.of(RecordKind.BARRIER, name, LATCH);
    }

    static boolean isLatch(ByteString key) {
        return RecordKey.parts(key, 2).get(1).equals(LATCH);
    }

    /** The key prefix of all parties of a barrier, whatever number of parties they wait for. */
    static ByteString partiesPrefix(String name) {
        return RecordKey.of(RecordKind.BARRIER_PARTY, name);
    }

    private static String number(int parties) {
        return Integer.toString(parties);
    }

    /**
     * Enters the barrier if it is closed and all other parties wait for the same number. If this party has already
     * entered, its record is rewritten so that this call owns it.
     *
     * <p>Results of {@code then}: the put, the count of parties. Results of {@code otherwise}: the party record, the
     * open record, a party with a lower number, a party with a higher number.
     */
    static Command enter(Party party) {
        String name = party.barrier.name();
        ByteString all = partiesPrefix(name);
        ByteString same = RecordKey.of(RecordKind.BARRIER_PARTY, name, number(party.parties));
        RecordCommand txn = RecordCommand.by(party.caller)
                .whenMissing(LockOps.key(openKey(name)))
                .whenMissing(LockOps.span(all, same))
                .whenMissing(LockOps.span(KeyRange.successor(same), KeyRange.successor(all)))
                .then(LockOps.put(
                        party.key(),
                        BarrierPartyRecord.newBuilder().setCall(party.call).build(),
                        party.leaseId))
                .then(LockOps.range(
                        Range.newBuilder().setKeys(LockOps.prefix(all)).setCountOnly(true)));
        return txn.otherwise(LockOps.read(party.key()))
                .otherwise(LockOps.read(openKey(name)))
                .otherwise(LockOps.range(
                        Range.newBuilder().setKeys(LockOps.span(all, same)).setLimit(1)))
                .otherwise(LockOps.range(Range.newBuilder()
                        .setKeys(LockOps.span(KeyRange.successor(same), KeyRange.successor(all)))
                        .setLimit(1)))
                .otherwise(LockOps.nested(closeIfEmpty(name)))
                .build();
    }

    /** Closes a barrier unless it has a party. */
    static Command close(Caller caller, String name) {
        return RecordCommand.by(caller).then(LockOps.nested(closeIfEmpty(name))).build();
    }

    /** Closes a barrier whose parties are all gone. */
    private static Txn.Builder closeIfEmpty(String name) {
        return Txn.newBuilder()
                .addCompares(Compare.newBuilder()
                        .setKeys(LockOps.prefix(partiesPrefix(name)))
                        .setExists(false))
                .addThen(LockOps.delete(openKey(name)));
    }

    /**
     * Opens the barrier if the records of all counted parties are unchanged. A party that has left in the meantime must
     * not be counted.
     *
     * @param counted the keys of the parties, and the revisions of their records
     */
    static Command open(Party party, Map<ByteString, Long> counted) {
        RecordCommand txn = RecordCommand.by(party.caller).whenMissing(LockOps.key(openKey(party.barrier.name())));
        counted.forEach(txn::whenModifiedAt);
        return txn.then(LockOps.put(
                        openKey(party.barrier.name()),
                        BarrierRecord.newBuilder()
                                .setOpenBarrier(OpenBarrier.newBuilder().setParties(party.parties))
                                .build(),
                        0))
                .build();
    }

    /**
     * Withdraws a party before the barrier has opened. Results of {@code otherwise}: the party record, the open record.
     */
    static Command withdraw(Party party, long partyRevision) {
        return RecordCommand.by(party.caller)
                .whenMissing(LockOps.key(openKey(party.barrier.name())))
                .whenModifiedAt(party.key(), partyRevision)
                .then(LockOps.delete(party.key()))
                .otherwise(LockOps.read(party.key()))
                .otherwise(LockOps.read(openKey(party.barrier.name())))
                .build();
    }

    /**
     * Leaves the barrier, and closes it after the last party. Results: the deletion, the nested transaction, the open
     * record if it still exists.
     */
    static Command leave(Party party) {
        return RecordCommand.by(party.caller)
                .then(LockOps.delete(party.key()))
                .then(LockOps.nested(closeIfEmpty(party.barrier.name())))
                .then(LockOps.read(openKey(party.barrier.name())))
                .build();
    }
}
