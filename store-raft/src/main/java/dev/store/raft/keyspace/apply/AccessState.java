package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.Credential;
import dev.store.raft.access.LastAdministrator;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.mvcc.RecordSource;
import dev.store.raft.v1.AccessLoginRecord;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The in-memory copy of users, roles and tokens, built from the applied records. Only the apply thread changes it. */
final class AccessState {
    private static final ByteString RECORDS =
            Scope.records(ScopedKey.DEFAULT_NAMESPACE).prefix();

    private final LeaseAttachCache attachCache = new LeaseAttachCache();
    private volatile AccessTable table;

    private AccessState(AccessTable table) {
        this.table = table;
    }

    static AccessState load(RecordSource records) {
        AccessState state = new AccessState(AccessTable.empty());
        for (RecordKind kind :
                List.of(RecordKind.USER, RecordKind.ROLE, RecordKind.TOKEN, RecordKind.LOGIN, RecordKind.ACCESS_MODE)) {
            KeyRange range = KeyRange.prefix(RECORDS.concat(RecordKey.of(kind)));
            try (KeyspaceView.KeyCursor cursor = records.cursor(range, false)) {
                while (cursor.next()) {
                    state.change(cursor.scopedKey(), cursor.keyRecord().value(), null);
                }
            }
        }
        return state;
    }

    /** The applied RBAC state. It is never older than the state that readers see. */
    AccessTable table() {
        return table;
    }

    LeaseAttachCache attachCache() {
        return attachCache;
    }

    /** Applies a change if it affects users, roles, tokens, logins or the mode. */
    void changed(KeyEvent event) {
        if (isAccessRecord(event.scopedKey())) {
            KeyRecord current = event.current();
            KeyRecord previous = event.previous();
            change(
                    event.scopedKey(),
                    current == null ? null : current.value(),
                    previous == null ? null : previous.value());
        }
    }

    /** Fails if the changes would leave no administrator while access control is enforced. */
    void requireAdministrator(Changes changes, Command command, ApplyRules rules) {
        AccessTable after = table;
        for (KeyEvent event : changes) {
            if (isAccessRecord(event.scopedKey()) && kind(event.scopedKey()) != RecordKind.LOGIN) {
                KeyRecord current = event.current();
                after = with(after, event.scopedKey(), current == null ? null : current.value());
            }
        }
        if (rules.hasOwners()) {
            if (after != table && LastAdministrator.isLostBy(command, table, after)) {
                throw new StoreException(
                        ErrorCode.LAST_ADMINISTRATOR,
                        "no administrator who can authenticate would be left (expected: a user with a password, or a token that"
                                + " does not expire, with the role \"administrator\"; an administrator with a certificate or JWT"
                                + " counts only if it makes this change itself)");
            }
        } else if (after != table && after.mode() == AccessMode.ACCESS_MODE_ENFORCE && !after.hasAdministrator()) {
            throw new StoreException(
                    ErrorCode.LAST_ADMINISTRATOR,
                    "nobody would be left who may change rights (expected: a user, or a token that does not expire, with the"
                            + " role \"administrator\")");
        }
    }

    static boolean isAccessRecord(ByteString scopedKey) {
        // The first comparisons rule out nearly all keys.
        return scopedKey.size() > RECORDS.size()
                && scopedKey.byteAt(RECORDS.size() - 1) == ScopedKey.RECORD_AREA
                && scopedKey.startsWith(RECORDS)
                && switch (kind(scopedKey)) {
                    case USER, ROLE, TOKEN, LOGIN -> hasName(scopedKey);
                    case ACCESS_MODE -> scopedKey.size() == RECORDS.size() + 1;
                    default -> false;
                };
    }

    private static boolean hasName(ByteString scopedKey) {
        for (int i = RECORDS.size() + 1; i < scopedKey.size(); i++) {
            if (scopedKey.byteAt(i) == 0) {
                return true;
            }
        }
        return false;
    }

    private static RecordKind kind(ByteString scopedKey) {
        return RecordKind.of(scopedKey.byteAt(RECORDS.size())).orElse(RecordKind.ORIGIN);
    }

    private void change(ByteString scopedKey, @Nullable ByteString value, @Nullable ByteString before) {
        if (kind(scopedKey) != RecordKind.LOGIN) {
            if (kind(scopedKey) == RecordKind.TOKEN) {
                String principal = AccessTable.TOKEN_PREFIX + name(scopedKey);
                removeCredential(
                        before == null
                                ? null
                                : parse(AccessTokenRecord.parser(), before).getHash());
                if (value != null) {
                    AccessTokenRecord token = parse(AccessTokenRecord.parser(), value);
                    table.credentials().add(new Credential(principal, token.getHash(), token.getExpiresAtMs()));
                }
            }
            table = with(table, scopedKey, value);
        } else if (value == null) {
            table.credentials().remove(RecordKey.number(scopedKey));
        } else {
            AccessLoginRecord login = parse(AccessLoginRecord.parser(), value);
            table.credentials().add(new Credential(name(scopedKey), login.getHash(), login.getExpiresAtMs()));
        }
    }

    private void removeCredential(@Nullable ByteString hash) {
        if (hash != null) {
            table.credentials().remove(Credential.id(hash));
        }
    }

    private static AccessTable with(AccessTable table, ByteString scopedKey, @Nullable ByteString value) {
        return switch (kind(scopedKey)) {
            case USER ->
                table.withUser(name(scopedKey), value == null ? null : parse(AccessUserRecord.parser(), value));
            case ROLE ->
                table.withRole(name(scopedKey), value == null ? null : parse(AccessRoleRecord.parser(), value));
            case TOKEN ->
                table.withToken(name(scopedKey), value == null ? null : parse(AccessTokenRecord.parser(), value));
            default ->
                table.with(
                        value == null
                                ? AccessMode.ACCESS_MODE_OFF
                                : parse(AccessModeRecord.parser(), value).getMode());
        };
    }

    private static String name(ByteString scopedKey) {
        return RecordKey.parts(ScopedKey.key(scopedKey), 1).get(0);
    }

    private static <T> T parse(com.google.protobuf.Parser<T> parser, ByteString value) {
        try {
            return parser.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse an access control record", e);
        }
    }
}
