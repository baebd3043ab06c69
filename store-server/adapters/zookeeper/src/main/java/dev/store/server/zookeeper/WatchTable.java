package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.v1.ZnodeAcl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The watches of this member's connections. The monitor of the {@link ZnodeTree} guards it. */
final class WatchTable {
    /** The kinds of watches, as bits. The first two trigger once. */
    static final int DATA = 1;

    static final int CHILDREN = 2;
    static final int PERSISTENT = 4;
    static final int RECURSIVE = 8;
    static final int ANY = DATA | CHILDREN | PERSISTENT | RECURSIVE;

    private final Map<String, Set<Watch>> byPath = new HashMap<>();
    private int size;
    private int recursive;

    /** One connection. */
    static final class Watcher {
        private final Consumer<WatchEvent> receiver;
        private final Function<String, Runnable> admission;
        private final Map<String, Watch> watches = new HashMap<>();

        /** A connection gets an event once, however many of its watches match. */
        private @Nullable ByteString lastFrame;

        /** @param admission counts a watch on a path against the limits or throws, and returns the action that releases it */
        Watcher(Consumer<WatchEvent> receiver, Function<String, Runnable> admission) {
            this.receiver = receiver;
            this.admission = admission;
        }

        @SuppressWarnings("ReferenceEquality") // A multi can cause equal events.
        void send(WatchEvent event) {
            if (event.frame() != lastFrame) {
                lastFrame = event.frame();
                receiver.accept(event);
            }
        }
    }

    /** The watches of one connection on one path. */
    private static final class Watch {
        final Watcher watcher;
        final String path;
        final Runnable release;
        int kinds;

        Watch(Watcher watcher, String path) {
            this.watcher = watcher;
            this.path = path;
            this.release = watcher.admission.apply(path);
        }
    }

    /** The number of pairs of connection and path that are watched. */
    int size() {
        return size;
    }

    void add(Watcher watcher, String path, int kind) {
        Watch watch = watcher.watches.get(path);
        if (watch == null) {
            watch = new Watch(watcher, path);
            watcher.watches.put(path, watch);
            byPath.computeIfAbsent(path, first -> new HashSet<>(2)).add(watch);
            size++;
        }
        recursive += (kind & ~watch.kinds & RECURSIVE) == 0 ? 0 : 1;
        watch.kinds |= kind;
    }

    boolean contains(Watcher watcher, String path, int kinds) {
        Watch watch = watcher.watches.get(path);
        return watch != null && (watch.kinds & kinds) != 0;
    }

    void remove(Watcher watcher, String path, int kinds) {
        Watch watch = watcher.watches.get(path);
        if (watch != null) {
            remove(watch, kinds);
        }
    }

    void removeAll(Watcher watcher) {
        List.copyOf(watcher.watches.values()).forEach(watch -> remove(watch, ANY));
    }

    private void remove(Watch watch, int kinds) {
        recursive -= (kinds & watch.kinds & RECURSIVE) == 0 ? 0 : 1;
        watch.kinds &= ~kinds;
        if (watch.kinds == 0) {
            watch.watcher.watches.remove(watch.path);
            byPath.computeIfPresent(watch.path, (path, all) -> all.remove(watch) && all.isEmpty() ? null : all);
            watch.release.run();
            size--;
        }
    }

    /** Sends an event to the matching watches, and removes those that trigger once. */
    void trigger(WatchEvent.Type type, String path, long zxid, List<ZnodeAcl> acl) {
        List<Watch> direct = matching(path, type.triggers, new ArrayList<>());
        List<Watch> above = new ArrayList<>();
        if (recursive > 0 && (type.triggers & RECURSIVE) != 0) {
            for (String ancestor = path; !ancestor.equals(ZnodePaths.ROOT); ) {
                ancestor = ZnodePaths.parent(ancestor);
                matching(ancestor, RECURSIVE, above);
            }
        }
        if (direct.isEmpty() && above.isEmpty()) {
            return;
        }
        WatchEvent event = WatchEvent.of(type, path, zxid, acl);
        for (Watch watch : direct) {
            watch.watcher.send(event);
            remove(watch, type.triggers & (DATA | CHILDREN));
        }
        above.forEach(watch -> watch.watcher.send(event.forWatchOn(watch.path)));
    }

    private List<Watch> matching(String path, int kinds, List<Watch> into) {
        for (Watch watch : byPath.getOrDefault(path, Set.of())) {
            if ((watch.kinds & kinds) != 0) {
                into.add(watch);
            }
        }
        return into;
    }
}
