package dev.store.server.kernel.auth;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.HeldGrant;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Re-authorizes an open call when permissions change. It remembers the caller's permissions at the last check, so as
 * long as the table of users, roles and tokens is unchanged, a check is a single comparison.
 */
final class Reauthorizer {
    private final Authorizer authorizer;
    private final CallerResolver.Authenticated authenticated;
    private final boolean hasToken;

    private volatile Permissions seen;

    private record Permissions(AccessTable table, List<HeldGrant> grants) {
        static Permissions of(AccessTable table, Caller caller) {
            return new Permissions(table, Authorizer.granted(table, caller).grants());
        }

        /** Whether the later permissions still allow everything that these permissions allowed. */
        boolean isWithin(Permissions later) {
            boolean limited = table.mode() == AccessMode.ACCESS_MODE_ENFORCE;
            return limited && later.grants.containsAll(grants);
        }
    }

    Reauthorizer(Authorizer authorizer, CallerResolver.Authenticated authenticated, boolean hasToken) {
        this.hasToken = hasToken;
        this.authorizer = authorizer;
        this.authenticated = authenticated;
        this.seen = Permissions.of(authorizer.table(), authenticated.caller());
    }

    /** Fails if the credential of the caller is no longer valid. */
    void requireValidCredential() {
        if (!authorizer.isValid(authenticated)) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED,
                    hasToken
                            ? "the token was revoked or has expired (expected: a valid token; log in again)"
                            : "the client certificate expired at " + Instant.ofEpochMilli(authenticated.expiresAtMs())
                                    + " (expected: a new connection with a renewed certificate)");
        }
    }

    /**
     * Fails if the caller may no longer receive the data that it requested.
     *
     * @param request checks the call's single request against the caller's permissions; null for a stream of requests,
     *     some of which may still be allowed
     */
    void reauthorize(AccessTable table, @Nullable Runnable request) {
        requireValidCredential();
        Permissions before = seen;
        if (table == before.table) {
            return;
        }
        Permissions now = Permissions.of(table, authenticated.caller());
        if (request != null) {
            request.run();
        } else if (table.mode() == AccessMode.ACCESS_MODE_ENFORCE && !before.isWithin(now)) {
            throw new StoreException(
                    ErrorCode.NOT_READY,
                    "the caller's permissions have changed (expected: a new stream; open it again)");
        }
        seen = now;
    }
}
