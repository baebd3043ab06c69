package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import dev.store.raft.v1.Latch;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of the barrier and the latch with a given name. */
final class BarrierState {
    /** The revision of the last applied change. */
    long revision;
    /** Revision at which the barrier opened; 0 while it is closed. */
    long openSince;
    /** The parties that have entered: the revision of each party's record, by key. */
    final Map<ByteString, Long> parties = new HashMap<>();

    @Nullable
    Latch latch;

    /** The estimated heap size; 0 if empty. */
    long sizeBytes() {
        // The keys of parties differ in length only by their owner.
        return isEmpty() ? 0 : 500 + parties.size() * 350L;
    }

    boolean isEmpty() {
        return openSince == 0 && parties.isEmpty() && latch == null;
    }
}
