package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.OperationId;
import dev.store.raft.access.Owner;
import dev.store.raft.keyspace.rows.RowReader;
import dev.store.raft.keyspace.rows.RowWriter;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RowCursor;
import dev.store.raft.storage.WriteBatchBuffer;
import dev.store.raft.v1.CommandResult;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The client sessions that make retries idempotent: a repeated operation gets the result of the first one (RIFL, SOSP
 * 2015; Raft dissertation, section 6.3).
 *
 * <p>For each client, the table stores the results of its recent operations as rows, and a session with the range of
 * sequence numbers that can have results. A session that is unused for {@link Limits#OPERATION_MEMORY} by the
 * replicated clock expires with its results. Only the apply thread uses this table, so all replicas expire a session at
 * the same entry.
 */
final class SessionTable {
    /**
     * The maximum number of sessions with the default heap. Further clients are refused, because evicting a session early would break
     * exactly-once semantics.
     */
    static final int MAX_SESSIONS = 200_000;

    /** The maximum number of sessions that one batch expires, so that no batch takes long. */
    private static final int MAX_EXPIRED_PER_BATCH = 256;

    private static final long MEMORY_MINUTES = Limits.OPERATION_MEMORY.toMinutes();
    private static final byte KEPT = 0;
    private static final byte TOO_LARGE_TO_KEEP = 1;

    private final OwnerRows owners = new OwnerRows();
    private final TreeMap<Long, Session> sessions = new TreeMap<>();
    private final TreeSet<Session> byUse =
            new TreeSet<>(Comparator.comparingLong(Session::usedMinute).thenComparingLong(Session::clientId));
    private final TreeMap<ByteString, byte[]> resultsOfBatch =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final TreeSet<Long> changedOfBatch = new TreeSet<>();
    /** The batch's failed results including their error messages, which are excluded from the state hash. */
    private final TreeMap<ByteString, byte[]> errorsOfBatch =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    /**
     * The deduplication state of one client.
     *
     * @param floor the results of operations below this sequence number are discarded
     * @param highest the highest sequence number seen
     * @param usedMinute the minute of the last operation, by the replicated clock
     * @param owner the caller that the client id belongs to; null if it has no owner
     */
    private record Session(
            long clientId,
            long floor,
            long highest,
            long usedMinute,
            @Nullable Owner owner) {}

    static SessionTable load(OrderedReader reader) {
        SessionTable table = new SessionTable();
        try (RowCursor rows = reader.cursor(Rows.table('s'), Rows.table('t'))) {
            for (boolean valid = rows.first(); valid; valid = rows.next()) {
                RowReader row = new RowReader(rows.value());
                table.store(table.decodeSession(Rows.number(rows.key()), row));
            }
        }
        return table;
    }

    private Session decodeSession(long clientId, RowReader row) {
        return new Session(clientId, row.number(), row.number(), row.number(), owners.read(row));
    }

    boolean contains(long clientId) {
        return sessions.containsKey(clientId);
    }

    /** The owner of a client id; null if the id is unknown or has no owner. */
    @Nullable
    Owner owner(long clientId) {
        Session session = sessions.get(clientId);
        return session == null ? null : session.owner;
    }

    int size() {
        return sessions.size();
    }

    /**
     * The stored result of an operation, or null if the operation is new.
     *
     * @throws StoreException {@code STALE_OPERATION} if its result was discarded, {@code ALREADY_APPLIED} if the result
     *     was too large to store, {@code OVERLOADED} if there are too many sessions
     */
    @Nullable
    CommandResult storedResult(OperationId operation, OrderedReader reader, int heapFactor) {
        Session session = sessions.get(operation.getClientId());
        if (session == null) {
            long max = (long) MAX_SESSIONS * heapFactor;
            if (sessions.size() >= max) {
                throw new StoreException(
                        ErrorCode.OVERLOADED,
                        "operation.client_id: more than " + max + " clients within "
                                + Limits.OPERATION_MEMORY.toMinutes()
                                + " minutes (expected: clients that are kept and used"
                                + " for many operations)");
            }
            return null;
        }
        long sequence = operation.getSequence();
        if (sequence < session.floor) {
            throw new StoreException(
                    ErrorCode.STALE_OPERATION,
                    "operation.sequence: " + sequence + " (expected: at least " + session.floor
                            + ", older answers are forgotten)");
        }
        if (sequence > session.highest) {
            return null;
        }
        byte[] row = Rows.result(operation.getClientId(), sequence);
        byte[] response = resultsOfBatch.get(ByteString.copyFrom(row));
        if (response == null) {
            response = reader.get(row);
        }
        return response == null ? null : decode(response);
    }

    /**
     * Stores the result of a new operation, and discards the results that the client has acknowledged.
     *
     * @param hashesMessages whether error messages are included in the state hash, see
     *     {@link dev.store.raft.keyspace.FeatureLevel}
     */
    void keep(
            OperationClaim claim,
            CommandResult response,
            long clockMs,
            WriteBatchBuffer batch,
            boolean hashesMessages) {
        OperationId operation = claim.operation();
        long client = operation.getClientId();
        Session before = sessions.getOrDefault(client, new Session(client, 1, 0, 0, null));
        long highest = Math.max(before.highest, operation.getSequence());
        long floor = Math.max(
                before.floor, Math.max(operation.getAcknowledgedBelow(), highest - Limits.OPERATIONS_PER_CLIENT + 1));
        for (long gone = before.floor; gone < Math.min(floor, before.highest + 1); gone++) {
            discard(client, gone, batch);
        }
        if (operation.getSequence() >= floor) {
            byte[] row = Rows.result(client, operation.getSequence());
            byte[] encoded = encode(response);
            resultsOfBatch.put(ByteString.copyFrom(row), encoded);
            if (response.hasFailure() && !hashesMessages) {
                CommandResult.Builder bare = response.toBuilder();
                bare.getFailureBuilder().clearMessage();
                batch.put(row, encode(bare.build()));
                errorsOfBatch.put(ByteString.copyFrom(row), encoded);
            } else {
                batch.put(row, encoded);
            }
        }
        Owner owner = claim.owner();
        store(new Session(
                client, floor, highest, clockMs / 60_000, owner == null ? before.owner : owners.intern(owner)));
        changedOfBatch.add(client);
    }

    /** Finishes a batch: writes the sessions that changed, and deletes the expired ones. */
    void endBatch(long clockMs, WriteBatchBuffer batch) {
        for (long client : changedOfBatch) {
            Session session = java.util.Objects.requireNonNull(sessions.get(client));
            RowWriter row = new RowWriter(24)
                    .number(session.floor)
                    .number(session.highest)
                    .number(session.usedMinute);
            batch.put(Rows.session(client), OwnerRows.append(row, session.owner).done());
        }
        changedOfBatch.clear();
        resultsOfBatch.clear();
        long oldest = clockMs / 60_000 - MEMORY_MINUTES - 1;
        for (int i = 0; i < MAX_EXPIRED_PER_BATCH && !byUse.isEmpty() && byUse.first().usedMinute < oldest; i++) {
            Session session = byUse.first();
            byUse.remove(session);
            sessions.remove(session.clientId);
            batch.delete(Rows.session(session.clientId));
            for (long sequence = session.floor; sequence <= session.highest; sequence++) {
                batch.delete(Rows.result(session.clientId, sequence));
            }
        }
    }

    /**
     * Writes the error messages after the batch's rows were hashed. Versions may then word an error differently, and a
     * retry still gets the same result as the first attempt.
     */
    void writeErrorMessages(WriteBatchBuffer batch) {
        errorsOfBatch.forEach((row, response) -> batch.put(row.toByteArray(), response));
        errorsOfBatch.clear();
    }

    private void discard(long client, long sequence, WriteBatchBuffer batch) {
        byte[] row = Rows.result(client, sequence);
        resultsOfBatch.remove(ByteString.copyFrom(row));
        errorsOfBatch.remove(ByteString.copyFrom(row));
        batch.delete(row);
    }

    private void store(Session session) {
        Session before = sessions.put(session.clientId, session);
        if (before != null) {
            byUse.remove(before);
        }
        byUse.add(session);
    }

    private static byte[] encode(CommandResult response) {
        if (response.getSerializedSize() > Limits.KEPT_ANSWER_BYTES) {
            return new RowWriter(12)
                    .tag(TOO_LARGE_TO_KEEP)
                    .number(response.getRevision())
                    .done();
        }
        return new RowWriter(response.getSerializedSize() + 8)
                .tag(KEPT)
                .bytes(response.toByteString())
                .done();
    }

    private static CommandResult decode(byte[] row) {
        RowReader reader = new RowReader(row);
        if (reader.tag() == TOO_LARGE_TO_KEEP) {
            long revision = reader.number();
            throw new StoreException(
                    ErrorCode.ALREADY_APPLIED,
                    "operation: applied before at revision " + revision + ", its answer was larger than "
                            + Limits.KEPT_ANSWER_BYTES + " bytes and is not kept",
                    Map.of("revision", Long.toString(revision)),
                    null);
        }
        try {
            return CommandResult.parseFrom(reader.bytes());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse a stored result: " + e.getMessage(), e);
        }
    }
}
