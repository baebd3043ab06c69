package dev.store.server.keys.accounts;

import com.google.protobuf.ByteString;
import com.google.protobuf.Parser;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.AccessLoginRecord;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read-only view of users, roles and tokens at one revision. */
public class AccountView {
    private static final Scope SCOPE = Scope.records(ScopedKey.DEFAULT_NAMESPACE);

    private final KeyspaceView view;

    AccountView(KeyspaceView view) {
        this.view = view;
    }

    /** The revision of the view. */
    public long revision() {
        return view.revision();
    }

    /** All users, sorted by name. */
    public List<StoredAccount<AccessUserRecord>> users() {
        return all(RecordKind.USER, AccessUserRecord.parser());
    }

    /** All roles except the built-in ones, sorted by name. */
    public List<StoredAccount<AccessRoleRecord>> roles() {
        return all(RecordKind.ROLE, AccessRoleRecord.parser());
    }

    /** All service tokens, sorted by name. */
    public List<StoredAccount<AccessTokenRecord>> tokens() {
        return all(RecordKind.TOKEN, AccessTokenRecord.parser());
    }

    /**
     * The revision of the latest change to a user, role, token or the mode; 0 if there is none. Deletions are not
     * reflected.
     */
    public long changedAt() {
        long last = 0;
        for (RecordKind kind : List.of(RecordKind.USER, RecordKind.ROLE, RecordKind.TOKEN, RecordKind.ACCESS_MODE)) {
            try (KeyspaceView.KeyCursor cursor = view.scan(KeyRange.prefix(SCOPE.key(RecordKey.of(kind))), 0)) {
                while (cursor.next()) {
                    last = Math.max(last, cursor.keyRecord().modRevision());
                }
            }
        }
        return last;
    }

    /** A user; null if there is none. */
    public @Nullable StoredAccount<AccessUserRecord> user(String name) {
        return one(RecordKind.USER, name, AccessUserRecord.parser());
    }

    /** A role; null if there is none. */
    public @Nullable StoredAccount<AccessRoleRecord> role(String name) {
        return one(RecordKind.ROLE, name, AccessRoleRecord.parser());
    }

    /** A service token; null if there is none. */
    public @Nullable StoredAccount<AccessTokenRecord> token(String name) {
        return one(RecordKind.TOKEN, name, AccessTokenRecord.parser());
    }

    /** Whether the mode has ever been changed from its default, off. */
    public boolean isModeSet() {
        return find(RecordKey.of(RecordKind.ACCESS_MODE)) != null;
    }

    AccessModeRecord mode() {
        KeyRecord found = find(RecordKey.of(RecordKind.ACCESS_MODE));
        return found == null
                ? AccessModeRecord.getDefaultInstance()
                : StoredAccount.of("", found, AccessModeRecord.parser()).content();
    }

    /** The logins of a user, in key order. */
    List<StoredAccount<AccessLoginRecord>> logins(String user) {
        return scan(RecordKey.of(RecordKind.LOGIN, user), AccessLoginRecord.parser());
    }

    /** A login by the id of its credential; null if there is none. */
    @Nullable
    AccessLoginRecord login(String user, long id) {
        KeyRecord found = find(Logins.key(user, id));
        return found == null
                ? null
                : StoredAccount.of(user, found, AccessLoginRecord.parser()).content();
    }

    @Nullable
    KeyRecord find(ByteString key) {
        return view.get(SCOPE.key(key), 0).orElse(null);
    }

    private <T> @Nullable StoredAccount<T> one(RecordKind kind, String name, Parser<T> parser) {
        if (name.indexOf('\0') >= 0) {
            return null;
        }
        KeyRecord found = find(RecordKey.of(kind, name));
        return found == null ? null : StoredAccount.of(name, found, parser);
    }

    private <T> List<StoredAccount<T>> all(RecordKind kind, Parser<T> parser) {
        return scan(RecordKey.of(kind), parser);
    }

    private <T> List<StoredAccount<T>> scan(ByteString prefix, Parser<T> parser) {
        List<StoredAccount<T>> found = new ArrayList<>();
        try (KeyspaceView.KeyCursor cursor = view.scan(KeyRange.prefix(SCOPE.key(prefix)), 0)) {
            while (cursor.next()) {
                String name =
                        RecordKey.parts(ScopedKey.key(cursor.scopedKey()), 1).get(0);
                found.add(StoredAccount.of(name, cursor.keyRecord(), parser));
            }
        }
        return found;
    }
}
