package dev.store.raft.consensus.snapshot;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.server.protocol.TermIndex;

/** Pins the snapshots that are being sent, so that they are not deleted however many newer ones exist. */
public final class SnapshotPins {
    private final List<TermIndex> pinned = new CopyOnWriteArrayList<>();

    /** Retains one snapshot until it is closed. */
    public interface Pin extends AutoCloseable {
        @Override
        void close();
    }

    public Pin pin(TermIndex snapshot) {
        pinned.add(snapshot);
        // Two followers may receive the same snapshot, so this removes only one occurrence.
        return () -> pinned.remove(snapshot);
    }

    boolean holds(TermIndex snapshot) {
        return pinned.contains(snapshot);
    }
}
