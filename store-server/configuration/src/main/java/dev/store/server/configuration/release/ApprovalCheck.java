package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.content.reference.References;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.RecordCreator;
import dev.store.server.kernel.records.Records;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Applies the approval rules to one planned transaction.
 *
 * <p>The check looks at the records that the transaction writes, and not at the request, so a new kind of write is covered
 * without any code. The rules are read from this member, which may lag. The transaction therefore gets the condition that
 * the rules cover no more since, and a write that races with a new rule or a new reference is planned again.
 */
final class ApprovalCheck {
    private static final Set<RecordKind> CONFIGURATION = Set.of(
            RecordKind.CONFIG,
            RecordKind.CONFIG_DELETED,
            RecordKind.CONFIG_VERSION,
            RecordKind.CONFIG_GRAY,
            RecordKind.CONFIG_SCHEMA,
            RecordKind.CONFIG_POLICY);
    private static final ReadOptions LOCAL = ReadOptions.newBuilder()
            .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
            .build();

    private final Caller caller;
    private final String namespace;
    private final RecordCommand planned;
    private final Command command;
    private final Clearance clearance;

    ApprovalCheck(Caller caller, RecordCommand planned, Clearance clearance) {
        this.caller = caller;
        this.namespace = caller.namespace();
        this.planned = planned;
        this.command = planned.build();
        this.clearance = clearance;
    }

    /** Completes with the command to propose, or fails if the write lacks the clearance that it needs. */
    CompletableFuture<Command> run(Records records, References references) {
        Set<EntryName> targets = new TreeSet<>();
        collectTargets(command.getTxn(), targets);
        targets.removeIf(this::isFreeCanaryStep);
        return records.reads()
                .brief(LOCAL, view -> byGroup(view, targets))
                .thenCompose(known -> known.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> records.reads().compute(caller, LOCAL, view -> {
                            ApprovalRules rules = ApprovalRules.read(references, view, namespace);
                            List<EntryName> ruled =
                                    targets.stream().filter(rules::covers).toList();
                            rules.guard(planned);
                            return ruled;
                        })))
                .thenApply(this::admitted);
    }

    /** Returns the covered targets if references cannot matter, which saves the usual write a turn on the work pool. */
    private Optional<List<EntryName>> byGroup(KeyspaceView view, Set<EntryName> targets) {
        StoredRules rules = new StoredRules(view, namespace);
        boolean all = targets.stream().allMatch(target -> rules.includes(target.group()));
        if (!all && !rules.all().isEmpty()) {
            return Optional.empty();
        }
        planned.whenNonePutAfter(StoredRules.PREFIX, view.revision());
        return Optional.of(all ? List.copyOf(targets) : List.of());
    }

    private Command admitted(List<EntryName> ruled) {
        Clearance.Stamp stamp = clearance.admit(ruled);
        Command.Builder admitted = planned.build().toBuilder();
        if (stamp != null || !clearance.originals().isEmpty()) {
            for (TxnOp.Builder operation : admitted.getTxnBuilder().getThenBuilderList()) {
                if (putsVersion(operation.build())) {
                    ConfigVersionRecord version = version(operation.getPut());
                    ConfigEntry original = clearance
                            .originals()
                            .get(EntryName.of(namespace, operation.getPut().getKey()));
                    version = original == null ? version : copied(version, original);
                    operation
                            .getPutBuilder()
                            .setValue((stamp == null ? version : stamped(version, stamp)).toByteString());
                }
            }
        }
        return admitted.build();
    }

    private void collectTargets(Txn txn, Set<EntryName> targets) {
        for (TxnOp operation : Stream.concat(txn.getThenList().stream(), txn.getOtherwiseList().stream())
                .toList()) {
            if (operation.hasTxn()) {
                collectTargets(operation.getTxn(), targets);
            } else if (writesConfiguration(operation)) {
                targets.add(EntryName.of(namespace, writtenKey(operation)));
            }
        }
    }

    static boolean writesConfiguration(TxnOp operation) {
        ByteString key = writtenKey(operation);
        return !key.isEmpty() && CONFIGURATION.contains(kind(key));
    }

    /** The key that an operation writes, or the start of its range; empty if it writes nothing itself. */
    static ByteString writtenKey(TxnOp operation) {
        KeySelector deleted = operation.getDelete().getKeys();
        return switch (deleted.getKindCase()) {
            case KEY -> deleted.getKey();
            case PREFIX -> deleted.getPrefix();
            case SPAN -> deleted.getSpan().getStart();
            case KIND_NOT_SET -> operation.getPut().getKey();
        };
    }

    /**
     * Whether the transaction only aborts the entry's canary release, or continues one whose content has been approved. Such a
     * step rewrites the canary version, with the step as its last.
     */
    private boolean isFreeCanaryStep(EntryName entry) {
        List<TxnOp> operations = command.getTxn().getThenList();
        if (operations.stream().noneMatch(op -> writtenKey(op).equals(entry.key(RecordKind.CONFIG_GRAY)))) {
            return false;
        }
        List<ConfigVersionRecord> versions = operations.stream()
                .filter(ApprovalCheck::putsVersion)
                .map(operation -> version(operation.getPut()))
                .toList();
        if (versions.size() != 1 || versions.get(0).getCanaryStepsCount() == 0) {
            return false;
        }
        ConfigVersionRecord version = versions.get(0);
        List<ConfigCanaryStep> steps = version.getCanaryStepsList();
        return steps.get(steps.size() - 1).getAction() == ConfigCanaryStep.Action.ACTION_ABORTED
                || EntryVersion.isApproved(version.getReview(), steps);
    }

    private static ConfigVersionRecord copied(ConfigVersionRecord version, ConfigEntry original) {
        ConfigVersionRecord.Builder copy = version.toBuilder()
                .setOrigin(original.getOrigin())
                .setAuthor(original.getAuthor())
                .setComment(original.getComment());
        return (original.hasReview() ? copy.setReview(original.getReview()) : copy).build();
    }

    private static ConfigVersionRecord stamped(ConfigVersionRecord version, Clearance.Stamp stamp) {
        ConfigVersionRecord.Builder stamped = version.toBuilder();
        if (version.getCanaryStepsCount() > 0) {
            stamped.getCanaryStepsBuilder(version.getCanaryStepsCount() - 1).setReview(stamp.review());
            return stamped.build();
        }
        RecordCreator publisher = stamp.publisher();
        if (publisher != null) {
            stamped.setPrincipal(RecordCreator.stored(publisher.principal()))
                    .setPrincipalName(stamp.review().getRequesterName())
                    .setFromAddress(publisher.address())
                    .setFromInterface(publisher.via());
        }
        return stamped.setReview(stamp.review()).build();
    }

    static boolean putsVersion(TxnOp operation) {
        return operation.hasPut() && kind(operation.getPut().getKey()) == RecordKind.CONFIG_VERSION;
    }

    private static RecordKind kind(ByteString key) {
        return RecordKind.of(key.byteAt(0)).orElseThrow();
    }

    static ConfigVersionRecord version(Put put) {
        try {
            return ConfigVersionRecord.parseFrom(put.getValue());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a planned version cannot be parsed", e);
        }
    }
}
