package dev.store.server.discovery.view;

import dev.store.server.discovery.directory.Aspect;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Tells when each {@link Aspect} of a namespace last changed, in constant memory: aspects with the same hash share a revision. Any thread may
 * read. The feed thread marks the aspects of a change, and commits them after all its snapshots, so a reader that reads the revision first
 * misses no change.
 */
final class AspectRevisions {
    private static final int SLOTS = 4_096;

    private final AtomicLongArray revisions = new AtomicLongArray(SLOTS);

    /** Used only by the feed thread. */
    private final BitSet marked = new BitSet(SLOTS);

    long revision(String namespace, Aspect aspect) {
        return revisions.get(slot(namespace, aspect));
    }

    void mark(String namespace, Aspect aspect) {
        marked.set(slot(namespace, aspect));
    }

    /** Marks the host of an instance, if it exists. */
    void markHost(String namespace, @Nullable LiveInstance instance) {
        if (instance != null) {
            mark(namespace, Aspect.ofHost(instance.host()));
        }
    }

    void markAll() {
        marked.set(0, SLOTS);
    }

    void commit(long revision) {
        for (int slot = marked.nextSetBit(0); slot >= 0; slot = marked.nextSetBit(slot + 1)) {
            revisions.set(slot, revision);
        }
        marked.clear();
    }

    /** The same on all members, so that their revisions agree. */
    private static int slot(String namespace, Aspect aspect) {
        int hash = 31 * (31 * namespace.hashCode() + aspect.kind().name().hashCode())
                + aspect.host().hashCode();
        return Math.floorMod(hash, SLOTS);
    }
}
