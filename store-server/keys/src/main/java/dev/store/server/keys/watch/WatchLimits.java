package dev.store.server.keys.watch;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.KeySelector;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.auth.Authorizer;
import java.util.function.Function;

/**
 * The limits and permission checks for new watches.
 *
 * @param perStream the maximum number of watches on one stream
 * @param perMember the maximum number of watches on this member
 * @param authorizer the authorizer
 * @param perNamespace charges a watch to a namespace's quota and returns the action that releases it; fails if the
 *     quota is exceeded
 */
public record WatchLimits(
        int perStream, int perMember, Authorizer authorizer, Function<String, Runnable> perNamespace) {
    /** Throws unless the caller may read all of these keys in its namespace. */
    public void requireReadable(Caller caller, KeySelector keys) {
        authorizer
                .permissions(caller)
                .require(RequiredPermission.read(AccessKind.ACCESS_KIND_KEYS, caller.namespace(), NameRange.of(keys)));
    }

    /** Throws if one more watch would exceed a limit. */
    public void check(int onStream, int onMember) {
        if (onStream >= perStream) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "watches on the stream: " + (onStream + 1) + " (expected: at most " + perStream + ")");
        }
        if (onMember >= perMember) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "watches on the member: " + (onMember + 1) + " (expected: at most " + perMember + ")");
        }
    }
}
