package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.access.Owner;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.keyspace.ImportMarks;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.mvcc.RecordSource;
import dev.store.raft.keyspace.mvcc.StagedRecords;
import dev.store.raft.keyspace.request.TxnEvaluator;
import dev.store.raft.keyspace.request.TxnRules;
import dev.store.raft.keyspace.rows.ImportMarksRow;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.MetaState;
import dev.store.raft.keyspace.rows.RowWriter;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.WriteBatchBuffer;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.Compact;
import dev.store.raft.v1.Empty;
import dev.store.raft.v1.Failure;
import dev.store.raft.v1.GrantLease;
import dev.store.raft.v1.ZnodeResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of one log entry. Each command sees the effects of those before it, and all effects go into one
 * write batch.
 *
 * <p>It is deterministic: it reads only the replicated state and the entry. Its error messages are stored with the
 * results, so they must not change.
 */
final class BatchApplier {
    private static final byte[] NO_VALUE = {};

    private final OrderedReader reader;
    private final LeaseTable leases;
    private final SessionTable sessions;
    private final AccessState access;
    private final AccessCheck accessCheck;
    private final WriteBatchBuffer batch;
    /** One buffer that is reused for all rows of the entry. */
    private final RowWriter row = new RowWriter(512);

    private final StagedRecords records;
    private final PreviousValues previousValues;
    private final EntryBudget budget;
    private final StagedAttachments attachments;
    private final LeaseCommands leaseCommands;
    private final List<RevisionEvents> revisions = new ArrayList<>();
    private final LogPosition position;
    private final Stamp stamp;
    private final long wallTimeMs;
    private final int heapFactor;
    private final long leaseTimeMs;
    private long revision;
    private long compactRevision;
    private long lastRevision = Long.MAX_VALUE;

    /** Null unless this entry has changed the marks. */
    private @Nullable ImportMarks importMarks;

    /**
     * The metadata of the entry.
     *
     * @param inTerm whether the lease clock shows the time at which the entry was proposed
     * @param heapFactor multiplies the limits on leases and client sessions
     * @param heapDivisor divides the limits on the changes and results of writes to keys
     */
    record Stamp(boolean inTerm, ApplyRules rules, int heapFactor, int heapDivisor) {}

    /** The parts of the state that are held in memory. */
    record Tables(LeaseTable leases, SessionTable sessions, AccessState access) {}

    /**
     * @param before the state before the entry, updated with the entry's position and clocks
     * @param newest the latest records, as the reader sees them
     */
    BatchApplier(
            MetaState before,
            Stamp stamp,
            OrderedReader reader,
            RecordSource newest,
            Tables tables,
            WriteBatchBuffer batch) {
        this.reader = reader;
        this.leases = tables.leases;
        this.sessions = tables.sessions;
        this.access = tables.access;
        this.batch = batch;
        this.records = new StagedRecords(newest);
        this.attachments = new StagedAttachments(reader, batch);
        this.position = before.applied();
        this.stamp = stamp;
        this.previousValues = new PreviousValues(stamp.heapDivisor);
        this.heapFactor = stamp.heapFactor;
        this.budget = new EntryBudget(stamp.rules, stamp.heapDivisor);
        this.leaseCommands = new LeaseCommands(this, leases, batch, budget);
        this.wallTimeMs = before.wallTimeMs();
        this.leaseTimeMs = before.leaseTimeMs();
        this.revision = before.revision();
        this.compactRevision = before.compactRevision();
        this.accessCheck =
                new AccessCheck(leases, this::attachedKeys, records, access.attachCache(), wallTimeMs, stamp.rules);
    }

    List<CommandResult> apply(List<Command> commands, long upToRevision) {
        lastRevision = upToRevision;
        List<CommandResult> results = new ArrayList<>(commands.size());
        for (Command command : commands) {
            if (!isCutOff()) {
                results.add(apply(command));
            }
        }
        // Sessions expire by the lease clock, so that a jump of the wall clock cannot expire them.
        sessions.endBatch(leaseTimeMs, batch);
        if (importMarks != null) {
            batch.put(Rows.META_IMPORTS, ImportMarksRow.encode(importMarks));
        }
        return results;
    }

    /** Whether a restore has reached its revision. One command can take many revisions. */
    boolean isCutOff() {
        return revision >= lastRevision;
    }

    List<RevisionEvents> revisions() {
        return revisions;
    }

    LeaseCommands leaseCommands() {
        return leaseCommands;
    }

    long revision() {
        return revision;
    }

    long compactRevision() {
        return compactRevision;
    }

    long wallTimeMs() {
        return wallTimeMs;
    }

    ApplyRules rules() {
        return stamp.rules;
    }

    long leaseTimeMs() {
        return leaseTimeMs;
    }

    /** The log index of the entry. */
    long index() {
        return position.index();
    }

    /** Whether a term is that of this entry. The term 0 means unspecified, and always matches. */
    boolean isOfTerm(long term) {
        return isOfTerm(term, position);
    }

    /** Whether the lease clock shows the time at which the entry was proposed. */
    boolean isStampedInTerm() {
        return stamp.inTerm;
    }

    static boolean isOfTerm(long term, LogPosition position) {
        return term == 0 || term == position.term();
    }

    /** The owner of the leases that a command grants; null if they get none. */
    @Nullable
    Owner owner(Command command) {
        return accessCheck.owner(access.table(), command);
    }

    private CommandResult apply(Command command) {
        StoreException observed;
        try {
            // Authorize before deduplicating, because a stored result reveals as much as a new one.
            observed = accessCheck.check(access.table(), command, scope(command));
        } catch (StoreException e) {
            return failure(e);
        }
        CommandResult result = command.hasOperation() ? applyOnce(command) : applyNew(command);
        // Added after the result was stored, so that observing leaves no trace in the replicated state.
        return observed == null
                ? result
                : result.toBuilder()
                        .setObservedDenial(failure(observed).getFailure())
                        .build();
    }

    private CommandResult applyOnce(Command command) {
        OperationClaim claim;
        try {
            claim = stamp.rules.hasOwners()
                    ? OperationClaim.of(command, access.table(), sessions)
                    : new OperationClaim(command.getOperation(), null);
            CommandResult kept = sessions.storedResult(claim.operation(), reader, heapFactor);
            if (kept != null) {
                return kept;
            }
        } catch (StoreException e) {
            return failure(e);
        }
        long before = revision;
        CommandResult result = applyNew(command);
        if ((command.getForgetWithoutEffect() && revision == before) || isOverloaded(result)) {
            return result;
        }
        sessions.keep(claim, result, leaseTimeMs, batch, !budget.isBounded());
        return result;
    }

    /**
     * Whether the command failed only because of other load, so that a retry may succeed and the result must not be
     * stored.
     */
    private boolean isOverloaded(CommandResult result) {
        return budget.isBounded() && result.getFailure().getCode().equals(ErrorCode.OVERLOADED.name());
    }

    private CommandResult applyNew(Command command) {
        CommandResult.Builder result = CommandResult.newBuilder();
        Scope scope = scope(command);
        List<Long> granted = new ArrayList<>();
        boolean effective = false;
        try {
            for (GrantLease grant : command.getGrantsList()) {
                leaseCommands.grant(grant, scope.namespace(), owner(command));
                granted.add(grant.getLeaseId());
            }
            TxnRules rules = TxnRules.of(command, stamp.rules);
            // Services plan their writes to records for the full limits. A client can split its write.
            int divisor = scope.area() == ScopedKey.RECORD_AREA ? 1 : stamp.heapDivisor;
            Mutation mutation = mutation(scope, command.getPrincipal(), budget, rules, divisor);
            switch (command.getKindCase()) {
                case PUT -> result.setPut(mutation.put(command.getPut()));
                case DELETE -> result.setDelete(mutation.delete(command.getDelete()));
                case TXN ->
                    result.setTxn(new TxnEvaluator(mutation, rules.resultBytes(divisor)).evaluate(command.getTxn()));
                case COMPACT -> result.setEmpty(compact(command.getCompact()));
                case GRANT_LEASE, REVOKE_LEASE, RENEW_LEASES, CHECKPOINT_LEASES, EXPIRE_LEASES ->
                    leaseCommands.apply(command, scope.namespace(), result);
                case ZNODE -> result.setZnode(applyZnode(command));
                case IMPORT_BATCH -> result.setImported(applyImport(command));
                case KIND_NOT_SET -> throw unknownKind();
            }
            budget.spendResult(resultBytes(result), divisor);
            budget.require(leaseCommands.attachedKeys(command.getRevokesList()), 0);
            if (command.getRevokesCount() > 0) {
                budget.requireRoomToRevoke();
            }
            if (scope.area() == ScopedKey.RECORD_AREA) {
                access.requireAdministrator(mutation.changes(), command, stamp.rules);
            }
            commit(mutation);
            effective = !result.hasTxn() || result.getTxn().getSucceeded();
            if (effective) {
                for (long id : command.getRevokesList()) {
                    leaseCommands.revokeIfPresent(id, scope.namespace(), command.getPrincipal());
                }
            }
        } catch (StoreException e) {
            return failure(e);
        } finally {
            if (!effective) {
                granted.forEach(leaseCommands::undoGrant);
            }
        }
        return result.setRevision(revision).build();
    }

    private ZnodeResult applyZnode(Command command) {
        if (!stamp.rules.hasZnodes()) {
            throw unknownKind();
        }
        return new ZnodeCommands(this, records, command).apply(accessCheck.grants(access.table(), command));
    }

    private boolean applyImport(Command command) {
        if (!stamp.rules.hasImports()) {
            throw unknownKind();
        }
        long next = Math.max(revision, command.getImportBatch().getBatch().getSourceRevision()) + 1;
        return new ImportApplier(this, records, command, next).apply(accessCheck.grants(access.table(), command));
    }

    void mark(UnaryOperator<ImportMarks> change) {
        importMarks = change.apply(importMarks == null ? ImportMarksRow.read(reader) : importMarks);
    }

    /** Ends a restore whose revision is skipped by a jump to this one, and returns whether it has. Its state is that before the jump. */
    boolean cutOffBefore(long next) {
        if (next <= lastRevision) {
            return false;
        }
        revision = lastRevision;
        return true;
    }

    /** Creates a mutation that takes effect at any later revision. The revisions in between have no changes. */
    Mutation mutationAt(long next, Scope scope, String principal) {
        Mutation.Stamp at = new Mutation.Stamp(scope, next, wallTimeMs, principal, 1);
        return new Mutation(records, leases, at, previousValues, budget, TxnRules.STORE);
    }

    private static StoreException unknownKind() {
        return new StoreException(
                ErrorCode.UNIMPLEMENTED,
                "command: of a kind that this version does not know (expected: members of one version)");
    }

    private static int resultBytes(CommandResult.Builder result) {
        return switch (result.getResultCase()) {
            case PUT -> result.getPut().getSerializedSize();
            case DELETE -> result.getDelete().getSerializedSize();
            case TXN -> result.getTxn().getSerializedSize();
            // A znode command has already committed, so it must not fail here. Its own size bounds its result.
            case ZNODE -> 0;
            case GRANT_LEASE, REVOKE_LEASE, LEASES, IMPORTED, FAILURE, EMPTY, RESULT_NOT_SET -> 0;
        };
    }

    private static Scope scope(Command command) {
        return switch (command.getArea()) {
            case AREA_USER -> Scope.user(command.getNamespace());
            case AREA_RECORDS -> Scope.records(command.getNamespace());
            case UNRECOGNIZED ->
                throw new IllegalStateException("area: " + command.getAreaValue()
                        + " (expected: one that this version knows; the log was written by a newer one)");
        };
    }

    /** Creates a mutation that takes effect at the next revision, if it is {@linkplain #commit committed}. */
    Mutation mutation(Scope scope, String principal) {
        return mutation(scope, principal, budget, TxnRules.STORE, 1);
    }

    /**
     * Creates a mutation without size limits, for a change that must not fail because it completes one that is already
     * committed.
     */
    Mutation unboundedMutation(Scope scope, String principal) {
        return mutation(scope, principal, new EntryBudget(ApplyRules.FIRST), TxnRules.STORE, 1);
    }

    private Mutation mutation(Scope scope, String principal, EntryBudget within, TxnRules rules, int divisor) {
        Mutation.Stamp next = new Mutation.Stamp(scope, revision + 1, wallTimeMs, principal, divisor);
        return new Mutation(records, leases, next, previousValues, within, rules);
    }

    /** Fails if there are too many leases. */
    void requireLeaseCapacity() {
        long max = (long) EntryBudget.LEASES * heapFactor;
        if (budget.isBounded() && leases.size() >= max) {
            throw new StoreException(
                    ErrorCode.OVERLOADED, "leases: " + leases.size() + " (expected: at most " + max + ")");
        }
    }

    /** Commits the changes of a mutation to the state at one new revision. Does nothing if there are no changes. */
    void commit(Mutation mutation) {
        Changes changes = mutation.changes();
        if (changes.isEmpty()) {
            return;
        }
        changes.spend();
        revision = mutation.revision();
        int ordinal = 0;
        for (KeyEvent event : changes) {
            write(event, ordinal++);
        }
        records.stageAll(mutation.records());
        for (Map.Entry<Long, Integer> change : mutation.attachedChanges().entrySet()) {
            leaseCommands.count(change.getKey(), change.getValue(), mutation.attachesOtherKeys(change.getKey()));
        }
        revisions.add(new RevisionEvents(revision, changes));
    }

    /** The scoped keys attached to a lease, including this entry's changes. */
    List<ByteString> attachedKeys(LeaseState lease) {
        return attachments.keys(lease.id());
    }

    /** Like {@link #attachedKeys}, without the keys that an earlier command of this entry has detached. */
    List<ByteString> stillAttachedKeys(LeaseState lease) {
        return attachedKeys(lease).stream()
                .filter(key -> {
                    KeyRecord stored = records.get(key);
                    return stored != null && stored.leaseId() == lease.id();
                })
                .toList();
    }

    private void write(KeyEvent event, int ordinal) {
        KeyRecord current = event.current();
        KeyRecord previous = event.previous();
        ByteString key = event.scopedKey();
        access.changed(event);
        if (current == null) {
            batch.delete(Rows.current(key));
        } else {
            LoggedChange.encodeRecord(row, current).put(batch, Rows.current(key));
        }
        long previousRevision = previous == null ? 0 : previous.writeRevision();
        LoggedChange change = new LoggedChange(ordinal, previousRevision, current, event.atMs(), event.by());
        change.encode(row).put(batch, Rows.revision(event.revision(), key));
        batch.put(Rows.history(key, event.revision()), NO_VALUE);
        attachments.change(key, previous == null ? 0 : previous.leaseId(), current == null ? 0 : current.leaseId());
    }

    private Empty compact(Compact compact) {
        long wanted = compact.getRevision();
        if (wanted > revision) {
            throw new StoreException(
                    ErrorCode.FUTURE_REVISION,
                    "revision: " + wanted + " (expected: at most the current one, " + revision + ")",
                    Map.of("current_revision", Long.toString(revision)),
                    null);
        }
        if (wanted <= compactRevision) {
            throw new StoreException(
                    ErrorCode.COMPACTED,
                    "revision: " + wanted + " (expected: greater than the compaction revision, " + compactRevision
                            + ")",
                    Map.of("compact_revision", Long.toString(compactRevision)),
                    null);
        }
        compactRevision = wanted;
        return Empty.getDefaultInstance();
    }

    private CommandResult failure(StoreException e) {
        return CommandResult.newBuilder()
                .setRevision(revision)
                .setFailure(Failure.newBuilder()
                        .setCode(e.code().name())
                        .setMessage(String.valueOf(e.getMessage()))
                        // Results are stored, and must have the same bytes on all members. The order of a Map.of
                        // differs between processes.
                        .putAllDetails(new TreeMap<>(e.details())))
                .build();
    }
}
