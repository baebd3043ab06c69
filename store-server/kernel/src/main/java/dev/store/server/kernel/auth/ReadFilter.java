package dev.store.server.kernel.auth;

import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.RequiredPermission;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Filters the results of one call or stream by the caller's read permissions. Each missing permission is counted and
 * audited once, and again after users, roles or the mode have changed. In {@code observe} mode nothing is left out. Not
 * thread-safe.
 */
public final class ReadFilter {
    /** Bounds the memory of a stream, and the audit lines that one call can cause. */
    private static final int MAX_REPORTS = 32;

    private final Authorizer authorizer;
    private final Caller caller;
    private final String method;
    private final Set<RequiredPermission> reported = new HashSet<>();
    private @Nullable AccessTable reportedFor;

    ReadFilter(Authorizer authorizer, Caller caller, String method) {
        this.authorizer = authorizer;
        this.caller = caller;
        this.method = method;
    }

    /** Whether data that needs this permission may be sent. */
    public boolean allows(RequiredPermission required) {
        AccessTable table = authorizer.table();
        if (table.mode() == AccessMode.ACCESS_MODE_OFF
                || Authorizer.granted(table, caller).allows(required)) {
            return true;
        }
        boolean enforced = table.mode() == AccessMode.ACCESS_MODE_ENFORCE;
        if (table != reportedFor) {
            reportedFor = table;
            reported.clear();
        }
        if (reported.size() < MAX_REPORTS && reported.add(required)) {
            StoreException denial = Authorizer.denial(table, caller, required);
            if (denial != null) {
                authorizer.reportDenial(caller, method, denial, enforced);
            }
        }
        return !enforced;
    }
}
