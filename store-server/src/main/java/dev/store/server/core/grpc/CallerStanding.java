package dev.store.server.core.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.HeldGrant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the caller of an open call could do when it was looked at last. As long as rights are as they were then, each further look
 * is one comparison.
 */
final class CallerStanding {
    private final Gate gate;
    private final Callers.Proven proven;

    private volatile Seen seen;

    private record Seen(AccessTable table, List<HeldGrant> grants) {
        static Seen of(AccessTable table, Caller caller) {
            return new Seen(table, Gate.granted(table, caller).grants());
        }

        /** Whether all that was allowed then is allowed still. */
        boolean isWithin(Seen later) {
            boolean limited = table.mode() == AccessMode.ACCESS_MODE_ENFORCE;
            return limited && later.grants.containsAll(grants);
        }
    }

    CallerStanding(Gate gate, Callers.Proven proven) {
        this.gate = gate;
        this.proven = proven;
        this.seen = Seen.of(gate.table(), proven.caller());
    }

    /** Fails if the credential of the caller is no longer valid. */
    void demandProof() {
        if (!gate.isValid(proven)) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED,
                    "the token was revoked or has expired (expected: a valid one; log in again)");
        }
    }

    /**
     * Fails if the caller may not be shown any more what it asked for.
     *
     * @param request holds its only request against its rights; null if there are many, some of which may still be allowed
     */
    void demandAgain(AccessTable table, @Nullable Runnable request) {
        demandProof();
        Seen before = seen;
        if (table == before.table) {
            return;
        }
        Seen now = Seen.of(table, proven.caller());
        if (request != null) {
            request.run();
        } else if (table.mode() == AccessMode.ACCESS_MODE_ENFORCE && !before.isWithin(now)) {
            throw new StoreException(
                    ErrorCode.NOT_READY, "the rights of the caller have changed (expected: the stream opened again)");
        }
        seen = now;
    }
}
