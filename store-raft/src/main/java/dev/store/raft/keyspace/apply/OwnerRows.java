package dev.store.raft.keyspace.apply;

import dev.store.raft.access.Owner;
import dev.store.raft.keyspace.rows.RowReader;
import dev.store.raft.keyspace.rows.RowWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores an {@link Owner} at the end of a lease's or a client's row. A row without an owner has the format of the feature levels
 * before {@link dev.store.raft.keyspace.ApplyRules#hasOwners}. Equal owners share one object, because one principal may own many thousands of rows.
 */
final class OwnerRows {
    private static final int MAX_SHARED = 4_096;

    private final TreeMap<String, Owner> shared = new TreeMap<>();

    static RowWriter append(RowWriter row, @Nullable Owner owner) {
        if (owner != null) {
            row.text(owner.principal()).number(owner.roles().size());
            owner.roles().forEach(row::text);
        }
        return row;
    }

    /** Reads the rest of a row; returns null if the row has no owner. */
    @Nullable
    Owner read(RowReader row) {
        if (!row.hasMore()) {
            return null;
        }
        String principal = row.text();
        List<String> roles = new ArrayList<>();
        for (long left = row.number(); left > 0; left--) {
            roles.add(row.text());
        }
        return intern(new Owner(principal, roles));
    }

    Owner intern(Owner owner) {
        Owner known = shared.get(owner.principal());
        if (known != null && known.equals(owner)) {
            return known;
        }
        if (shared.size() >= MAX_SHARED) {
            shared.clear();
        }
        shared.put(owner.principal(), owner);
        return owner;
    }
}
