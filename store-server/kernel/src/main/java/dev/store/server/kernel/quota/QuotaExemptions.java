package dev.store.server.kernel.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.BarrierRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.InstanceRecord;
import dev.store.server.kernel.records.ConfigHeads;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the internal writes that are exempt from namespace quotas. A team needs these writes even when it is over
 * quota, to free space or to keep traffic away from a failing instance. Each exempt write belongs to something that
 * already passed the quota check, such as a registered instance, so the exemptions do not let a namespace grow without
 * bound.
 */
final class QuotaExemptions {
    /** Enough for the reason that Consul's maintenance mode stores. */
    private static final int DRAIN_BYTES = 4_096;

    private QuotaExemptions() {}

    /**
     * Whether a put is bookkeeping that does not count as a tenant's write: access control, quotas, and records that
     * only store the revision of a deletion.
     */
    static boolean isBookkeeping(Put put) {
        return put.getKeepValue()
                || switch (kind(put)) {
                    case USER, ROLE, TOKEN, LOGIN, ACCESS_MODE, QUOTA, ORIGIN, KEYRING -> true;
                    case REGION_LINK, REGION_IMPORT, REGION_HOME, EVACUATION, CONFIG_USE, EVENT -> true;
                    default -> false;
                };
    }

    /** Whether a transaction deletes configuration entries, which it does by writing a last version of each. */
    static boolean deletesConfiguration(Txn txn) {
        List<Put> puts = txn.getThenList().stream()
                .filter(TxnOp::hasPut)
                .map(TxnOp::getPut)
                .toList();
        long deleted = puts.stream()
                .filter(put -> kind(put) == RecordKind.CONFIG
                        && parse(ConfigRecord.parser(), put.getValue()).getDeleted())
                .count();
        // A canary release of a deleted entry also writes a record that is marked as deleted, and a third one for its
        // rule.
        return deleted > 0
                && puts.size() == 2 * deleted
                && puts.stream().noneMatch(put -> kind(put) == RecordKind.CONFIG_GRAY);
    }

    /** The group and the name of each configuration entry that some operations delete, and that is then archived. */
    static Set<List<String>> deletedEntries(List<TxnOp> operations) {
        return operations.stream()
                .filter(operation -> operation.hasPut() && kind(operation.getPut()) == RecordKind.CONFIG)
                .map(TxnOp::getPut)
                .filter(put -> {
                    ConfigRecord head = parse(ConfigRecord.parser(), put.getValue());
                    return head.getExpires() && !ConfigHeads.isLive(head);
                })
                .map(put -> RecordKey.parts(put.getKey(), 2))
                .collect(Collectors.toSet());
    }

    /** Whether an operation writes the head record or a version of one of some entries. */
    static boolean writesOneOf(TxnOp operation, Set<List<String>> entries) {
        return !entries.isEmpty()
                && operation.hasPut()
                && (kind(operation.getPut()) == RecordKind.CONFIG
                        || kind(operation.getPut()) == RecordKind.CONFIG_VERSION)
                && entries.contains(RecordKey.parts(operation.getPut().getKey(), 2));
    }

    /**
     * Whether a put is allowed even if the namespace is over quota.
     *
     * @param present the record that it replaces; null if there is none
     */
    static boolean passesWhenFull(Scope scope, Put put, @Nullable KeyRecord present, KeyspaceView view) {
        return switch (kind(put)) {
            case CHECK, OVERRIDE -> true;
            case SERVICE -> put.getValue().isEmpty();
            // Only a step of a canary release rewrites a version.
            case CONFIG_VERSION -> present != null;
            // Closing a request frees its content.
            case CHANGE_REQUEST -> present != null;
            // A release that has started must be able to end.
            case CONFIG_RELEASE -> present != null;
            case INSTANCE -> present != null && startsDraining(present.value(), put.getValue());
            case CONFIG_POLICY ->
                Stream.of(RecordKind.CONFIG, RecordKind.CONFIG_DELETED)
                        .anyMatch(heads -> hasEntries(scope, heads, RecordKey.parts(put.getKey(), 2), view));
            case BARRIER -> parse(BarrierRecord.parser(), put.getValue()).hasOpenBarrier();
            default -> false;
        };
    }

    private static boolean startsDraining(ByteString before, ByteString after) {
        return after.size() - before.size() <= DRAIN_BYTES && drains(after) > drains(before);
    }

    /** An operator can also drain an instance that has already drained itself. */
    private static int drains(ByteString value) {
        InstanceRecord record = parse(InstanceRecord.parser(), value);
        return (record.getInstance().getDraining() ? 1 : 0)
                + (record.getOverride().getDraining() ? 1 : 0);
    }

    /** @param target a group and the name of an entry, which is empty for the whole group */
    private static boolean hasEntries(Scope scope, RecordKind heads, List<String> target, KeyspaceView view) {
        ByteString prefix = target.get(1).isEmpty()
                ? RecordKey.of(heads, target.get(0))
                : RecordKey.of(heads, target.get(0), target.get(1));
        try (KeyspaceView.KeyCursor entries = view.scan(KeyRange.prefix(scope.key(prefix)), 0)) {
            return entries.next();
        }
    }

    private static RecordKind kind(Put put) {
        return RecordKind.of(put.getKey().byteAt(0)).orElseThrow();
    }

    private static <T> T parse(Parser<T> parser, ByteString value) {
        try {
            return parser.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a record cannot be parsed", e);
        }
    }
}
