package dev.store.raft.watch;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An index that finds the groups of watchers that match a change. It uses a hash map for single keys and an interval
 * tree for ranges. The cost of a change thus grows with the number of matching watchers, not with the total number.
 * Used only by the watch hub's dispatcher thread.
 */
final class InterestIndex {
    private final Map<Interest, WatcherGroup> topics = new HashMap<>();
    private final Map<ByteString, List<WatcherGroup>> byKey = new HashMap<>();
    private final IntervalTree<List<WatcherGroup>> byRange = new IntervalTree<>();
    private final Map<KeyRange, List<WatcherGroup>> rangeTopics = new HashMap<>();

    void add(HubWatcher watcher) {
        WatcherGroup group = topics.get(watcher.interest());
        if (group == null) {
            group = new WatcherGroup(watcher.interest());
            topics.put(watcher.interest(), group);
            list(group);
        }
        group.add(watcher);
    }

    /** Removes a watcher that was added. */
    void remove(HubWatcher watcher) {
        WatcherGroup group = topics.get(watcher.interest());
        if (group == null) {
            throw new IllegalStateException("watcher: removed but never added");
        }
        group.remove(watcher);
        if (group.members().isEmpty()) {
            topics.remove(watcher.interest());
            unlist(group);
        }
    }

    /** All watchers. */
    List<HubWatcher> watchers() {
        List<HubWatcher> all = new ArrayList<>();
        for (WatcherGroup group : topics.values()) {
            all.addAll(group.members());
        }
        return all;
    }

    /** Adds each event of a revision to the topics that match it, and returns those topics. */
    List<WatcherGroup> gather(SharedRevision revision) {
        List<WatcherGroup> touched = new ArrayList<>();
        if (topics.isEmpty()) {
            return touched;
        }
        for (SharedEvent event : revision.events()) {
            ByteString key = event.event().scopedKey();
            gatherInto(byKey.get(key), event, touched);
            if (byRange.size() > 0) {
                byRange.forEachContaining(key.toByteArray(), listed -> gatherInto(listed, event, touched));
            }
        }
        return touched;
    }

    private static void gatherInto(@Nullable List<WatcherGroup> listed, SharedEvent event, List<WatcherGroup> touched) {
        if (listed == null) {
            return;
        }
        for (WatcherGroup group : listed) {
            if (group.gather(event)) {
                touched.add(group);
            }
        }
    }

    private void list(WatcherGroup group) {
        KeyRange range = group.interest().range();
        if (range.isSingle()) {
            byKey.computeIfAbsent(range.start(), key -> new ArrayList<>(1)).add(group);
            return;
        }
        List<WatcherGroup> listed = rangeTopics.get(range);
        if (listed == null) {
            listed = new ArrayList<>(1);
            rangeTopics.put(range, listed);
            byRange.add(range, listed);
        }
        listed.add(group);
    }

    private void unlist(WatcherGroup group) {
        KeyRange range = group.interest().range();
        if (range.isSingle()) {
            List<WatcherGroup> listed = byKey.get(range.start());
            if (listed != null && listed.remove(group) && listed.isEmpty()) {
                byKey.remove(range.start());
            }
            return;
        }
        List<WatcherGroup> listed = rangeTopics.get(range);
        if (listed != null && listed.remove(group) && listed.isEmpty()) {
            rangeTopics.remove(range);
            byRange.remove(range);
        }
    }
}
