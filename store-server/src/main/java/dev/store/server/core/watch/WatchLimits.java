package dev.store.server.core.watch;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.KeySelector;
import dev.store.raft.Caller;
import dev.store.raft.access.Demand;
import dev.store.raft.access.NameSpan;
import dev.store.server.core.grpc.Gate;
import java.util.function.Function;

/**
 * Which watches there may be.
 *
 * @param perStream most on one stream
 * @param perMember most on this member
 * @param gate knows who may see which keys
 * @param perNamespace counts one more watch of a namespace, and returns what takes it off again; fails if there are too many
 */
public record WatchLimits(int perStream, int perMember, Gate gate, Function<String, Runnable> perNamespace) {
    /** Throws if a caller may not see all of these keys of its namespace. */
    public void demand(Caller caller, KeySelector keys) {
        gate.rights(caller).demand(Demand.read(AccessKind.ACCESS_KIND_KEYS, caller.namespace(), NameSpan.of(keys)));
    }

    /** Throws if one more would be too many. */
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
