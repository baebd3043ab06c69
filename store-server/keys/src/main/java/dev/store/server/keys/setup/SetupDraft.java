package dev.store.server.keys.setup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The transaction that makes a plan's changes in one namespace. It commits only if the items that it has read are unchanged. */
public final class SetupDraft {
    private final StoredSetup stored;
    private final SetupPlan plan;
    private final Caller caller;
    private final RecordCommand command;
    private final Set<ItemId> guarded = new HashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private boolean empty = true;

    /** Drafts the transaction, or fails if the plan is out of date or breaks a rule. */
    SetupDraft(StoredSetup stored, SetupPlan plan, Caller caller) {
        this.stored = stored;
        this.plan = plan;
        this.caller = caller;
        this.command = RecordCommand.by(caller);
        Map<SetupKind, List<SetupChange>> open = new EnumMap<>(SetupKind.class);
        plan.changes().forEach((id, change) -> {
            if (id.storedIn().equals(caller.namespace()) && isOpen(id, change)) {
                open.computeIfAbsent(id.kind(), _ -> new ArrayList<>()).add(change);
                empty = false;
            }
        });
        open.forEach((kind, changes) -> stored.parts().of(kind).write(this, changes));
    }

    /** A change that has been made already is skipped, so that a retry succeeds. */
    private boolean isOpen(ItemId id, SetupChange change) {
        guard(id);
        if (stored.has(id, change.getAfter())) {
            return false;
        }
        if (!stored.has(id, change.getBefore())) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT, id + " has changed since the plan was made (expected: a new plan)");
        }
        return true;
    }

    private void guard(ItemId id) {
        if (guarded.add(id)) {
            command.whenModifiedAt(
                    stored.parts().of(id.kind()).key(id),
                    stored.record(id).map(KeyRecord::modRevision).orElse(0L));
        }
    }

    /** The caller, in the namespace of the transaction. */
    public Caller caller() {
        return caller;
    }

    public KeyspaceView view() {
        return stored.view();
    }

    public RecordCommand command() {
        return command;
    }

    /** The harms that the request allows. */
    public List<String> allow() {
        return plan.allow();
    }

    /** The record of an item before the transaction; the default instance if there is none. */
    public <T> T record(ItemId id, Parser<T> parser) {
        try {
            return parser.parseFrom(stored.record(id).map(KeyRecord::value).orElse(ByteString.EMPTY));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the record of " + id + " cannot be parsed", e);
        }
    }

    /** An item of this transaction's namespace as the plan leaves it. */
    public Optional<SetupItem> after(ItemId id) {
        guard(id);
        SetupChange change = plan.changes().get(id);
        return change == null
                ? stored.find(id)
                : Optional.of(change).filter(SetupChange::hasAfter).map(SetupChange::getAfter);
    }

    /** All items of a kind in this transaction's namespace as the plan leaves them. No other may be put before it commits. */
    public Collection<SetupItem> allAfter(SetupKind kind) {
        command.whenNonePutAfter(RecordKey.of(stored.parts().of(kind).recordKind()), view().revision());
        Map<ItemId, SetupItem> items = new TreeMap<>();
        stored.all(kind, ItemId.isStoredApart(kind) ? caller.namespace() : "")
                .forEach(item -> items.put(ItemId.of(item), item));
        plan.changes().forEach((id, change) -> {
            if (!change.hasAfter()) {
                items.remove(id);
            } else if (id.kind() == kind && id.storedIn().equals(caller.namespace())) {
                items.put(id, change.getAfter());
            }
        });
        return items.values();
    }

    public void warn(List<String> lines) {
        warnings.addAll(lines);
    }

    Set<String> warnings() {
        return warnings;
    }

    boolean isEmpty() {
        return empty;
    }
}
