package dev.store.server.configuration.model;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.server.configuration.model.names.EntryName;
import java.util.Arrays;
import java.util.List;

/**
 * Tells when groups last changed, in constant memory: groups with the same hash share a revision. The view sets it during a change, while
 * it is locked, so a reader that then {@linkplain ConfigView#withStableState locks the view} sees that change.
 */
public final class GroupRevisions {
    private static final int SLOTS = 1_024;

    @GuardedBy("this")
    private final long[] revisions = new long[SLOTS];

    GroupRevisions() {}

    synchronized void changed(EntryName name, long revision) {
        revisions[slot(name.namespace(), name.group())] = revision;
    }

    synchronized void changedAll(long revision) {
        Arrays.fill(revisions, revision);
    }

    /** A revision after which none of the groups has changed. */
    public synchronized long lastChange(String namespace, List<String> groups) {
        long last = 0;
        for (String group : groups) {
            last = Math.max(last, revisions[slot(namespace, group)]);
        }
        return last;
    }

    private static int slot(String namespace, String group) {
        return Math.floorMod(31 * namespace.hashCode() + group.hashCode(), SLOTS);
    }
}
