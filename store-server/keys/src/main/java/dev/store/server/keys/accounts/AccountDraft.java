package dev.store.server.keys.accounts;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import dev.store.server.kernel.records.RecordCommand;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A planned write of users, roles and tokens, computed from one snapshot of the keyspace. The write is atomic, and uses
 * optimistic concurrency: it applies only if every record that was read by name is unchanged.
 */
public final class AccountDraft extends AccountView {
    private final RecordCommand command;
    private final String principal;
    private final Set<ByteString> seen = new HashSet<>();
    private boolean changes;
    private @Nullable ByteString resultKey;

    AccountDraft(KeyspaceView view, Caller caller) {
        super(view);
        this.principal = caller.principal();
        // All account records are in the default namespace, whatever the namespace of the call.
        this.command = RecordCommand.by(caller.in("").with(null));
    }

    @Override
    @Nullable
    KeyRecord find(ByteString key) {
        KeyRecord found = super.find(key);
        if (seen.add(key)) {
            command.whenModifiedAt(key, found == null ? 0 : found.modRevision());
        }
        return found;
    }

    /** The principal that makes the write. */
    String principal() {
        return principal;
    }

    /** Puts a record. */
    public void put(RecordKind kind, String name, MessageLite content) {
        put(RecordKey.of(kind, name), content);
    }

    void put(ByteString key, MessageLite content) {
        command.put(key, content);
        changes = true;
    }

    /** Deletes a record. */
    public void delete(RecordKind kind, String name) {
        delete(RecordKey.of(kind, name));
    }

    void delete(ByteString key) {
        command.delete(key);
        changes = true;
    }

    /** Revokes all logins of a user. */
    void revokeLogins(String user) {
        command.deleteAll(RecordKey.of(RecordKind.LOGIN, user));
        changes = true;
    }

    /** Makes the write conditional on no record of this kind having been put since the view's revision. */
    void requireNoNew(RecordKind kind) {
        command.whenNonePutAfter(RecordKey.of(kind), revision());
    }

    /** Makes the result include a record as it is after the write. */
    public void includeInResult(RecordKind kind, String name) {
        resultKey = RecordKey.of(kind, name);
    }

    @Nullable
    ByteString resultKey() {
        return resultKey;
    }

    boolean hasChanges() {
        return changes;
    }

    Command command() {
        if (resultKey != null) {
            command.thenRead(resultKey);
        }
        return command.build();
    }
}
