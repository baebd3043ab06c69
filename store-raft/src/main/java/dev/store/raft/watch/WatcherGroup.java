package dev.store.raft.watch;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group of up-to-date watchers with the same key range, filters and encoding (their {@link Interest}), like etcd's
 * watcher group. Used only by the watch hub's dispatcher thread.
 */
final class WatcherGroup {
    private final Interest interest;
    private final List<HubWatcher> members = new ArrayList<>(1);
    private @Nullable List<SharedEvent> gathered;

    WatcherGroup(Interest interest) {
        this.interest = interest;
    }

    Interest interest() {
        return interest;
    }

    List<HubWatcher> members() {
        return members;
    }

    void add(HubWatcher watcher) {
        watcher.topicSlot = members.size();
        members.add(watcher);
    }

    /**
     * Removes a watcher by moving the last one into its slot, so that an iteration from last to first is not disturbed.
     */
    void remove(HubWatcher watcher) {
        HubWatcher last = members.remove(members.size() - 1);
        if (last != watcher) {
            members.set(watcher.topicSlot, last);
            last.topicSlot = watcher.topicSlot;
        }
        watcher.topicSlot = -1;
    }

    /** Collects an event of the revision that is being dispatched. Returns true for the first matching event. */
    boolean gather(SharedEvent event) {
        if (!interest.wants(event.event())) {
            return false;
        }
        boolean isFirst = gathered == null;
        if (gathered == null) {
            gathered = new ArrayList<>(1);
        }
        gathered.add(event);
        return isFirst;
    }

    /** Returns the collected events as one delivery. */
    Delivery deliver(long revision) {
        if (gathered == null) {
            throw new IllegalStateException("topic: nothing gathered at revision " + revision);
        }
        Delivery delivery = new Delivery(revision, gathered, interest);
        gathered = null;
        return delivery;
    }
}
