package dev.store.server.keys.accounts;

import dev.store.api.v1.AccessMode;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessModeRecord;
import java.util.function.Consumer;

/**
 * Sets the access control mode: enforce, observe or off. Members reject the change if no user would have the permission
 * to undo it.
 */
public record ModeChange(AccessMode mode) implements Consumer<AccountDraft> {
    @Override
    public void accept(AccountDraft draft) {
        if (draft.mode().getMode() != mode) {
            draft.put(
                    RecordKey.of(RecordKind.ACCESS_MODE),
                    AccessModeRecord.newBuilder().setMode(mode).build());
        }
    }
}
