package dev.store.raft.consensus.ratis.log;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * Tracks the log entries that lagging followers still need from this leader, so that log compaction does not delete
 * them.
 */
public final class FollowerLogNeeds {
    /** The index for a follower that needs no entries or is unresponsive. */
    public static final long NOTHING = Long.MAX_VALUE;

    private final List<LongSupplier> followers = new CopyOnWriteArrayList<>();

    /**
     * Registers a follower until the returned handle is closed.
     *
     * @param firstWanted supplies the first log index that the follower needs, or {@link #NOTHING}
     */
    public Entry add(LongSupplier firstWanted) {
        followers.add(firstWanted);
        return () -> followers.remove(firstWanted);
    }

    /** Whether a follower that is catching up needs most of the entries that the heap allows the log to keep. */
    public boolean nearLimit(long lastIndex, LogMemory memory) {
        long kept = memory.maxEntriesKept();
        return firstFrom(Math.max(1, lastIndex - kept)) < lastIndex - kept * 2 / 3;
    }

    /** The registration of one follower. */
    public interface Entry extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * The lowest index at or after {@code logStart} that a follower needs. A follower that needs earlier entries gets a
     * snapshot anyway.
     */
    long firstFrom(long logStart) {
        return followers.stream()
                .mapToLong(LongSupplier::getAsLong)
                .filter(index -> index >= logStart)
                .min()
                .orElse(NOTHING);
    }
}
