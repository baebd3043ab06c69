package dev.store.server.compat.xds;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one client follows of one kind of resources, and what it has of them. Only touched by the pump of its stream.
 *
 * <p>Nothing queues up for a client that reads slowly or acknowledges nothing: what has changed is noted by name, and looked up when
 * there is room to send it.
 */
final class Subscription {
    /** So much is sent at a time of what may come in parts. */
    private static final int PART_BYTES = 1 << 20;

    private final Map<String, Followed> items = new LinkedHashMap<>();
    private final Set<Followed> due = new LinkedHashSet<>();
    private final List<String> removed = new ArrayList<>();

    /** The parts of rejected responses, each to be sent again in a response of its own. */
    private final Deque<List<Followed>> retries = new ArrayDeque<>();

    private boolean owed;

    /**
     * What is to be sent.
     *
     * @param shapes new or changed ones; all there are if the client is to be told of all
     * @param changed those of them that are new or changed
     * @param removed names of those that are gone
     * @param items the subscriptions of the new or changed resources
     */
    record Update(List<Shape> shapes, List<Shape> changed, List<String> removed, List<Followed> items) {
        /** The revision that is shown, where the views had reached one before: they say so a moment after they show it. */
        long revision(long reached) {
            return shapes.stream().mapToLong(shape -> shape.origin().revision()).reduce(reached, Math::max);
        }
    }

    int size() {
        return items.size();
    }

    Collection<String> names() {
        return items.keySet();
    }

    Collection<Followed> items() {
        return items.values();
    }

    /** Whether the client follows just these, in the order in which it named them: so it is with nearly each request. */
    boolean isListed(List<String> names) {
        if (names.size() != items.size()) {
            return false;
        }
        int at = 0;
        for (String name : items.keySet()) {
            if (!name.equals(names.get(at++))) {
                return false;
            }
        }
        return true;
    }

    /** What the client has. */
    List<Shape> sent() {
        List<Shape> shapes = new ArrayList<>();
        for (Followed item : items.values()) {
            Shape sent = item.sent();
            if (sent != null) {
                shapes.add(sent);
            }
        }
        return shapes;
    }

    /** Tells of what the client has, in the order of names. */
    void forEachSent(BiConsumer<ResourceName, Shape> to) {
        items.values().stream()
                .sorted(Comparator.comparing(item -> item.name().written()))
                .forEach(item -> {
                    Shape sent = item.sent();
                    if (sent != null) {
                        to.accept(item.name(), sent);
                    }
                });
    }

    /** The client wants to hear of this kind, even if there is nothing. */
    void owe() {
        owed = true;
    }

    /** Follows one more. */
    void add(Followed item) {
        items.put(item.name().written(), item);
        due.add(item);
    }

    /** Follows one no more; it is gone for the client, too. Null if it did not follow it. */
    @Nullable
    Followed drop(String name) {
        Followed item = items.remove(name);
        if (item != null) {
            due.remove(item);
        }
        return item;
    }

    /** The client does not know that one is gone. */
    void tellGone(Followed item) {
        if (item.sent() != null) {
            removed.add(item.name().written());
        }
    }

    /** The client says that it has a resource in this version, from another stream. */
    void has(String name, String version) {
        Followed item = items.get(name);
        if (item != null && item.sent() == null) {
            item.sent(new Shape(name, com.google.protobuf.Any.getDefaultInstance(), Shape.Origin.NONE, version));
        }
    }

    /** Has one sent again if it is followed, changed or not. */
    void repeat(String name) {
        Followed item = items.get(name);
        if (item != null) {
            item.sent(null);
            due.add(item);
        }
    }

    /** Whether the client still follows a resource. */
    boolean contains(Followed item) {
        return items.get(item.name().written()) == item;
    }

    /** Sends resources again, apart from all others. */
    void retry(List<Followed> lost) {
        retries.add(List.copyOf(lost));
    }

    /** Reports again that resources are gone. */
    void retryRemoval(List<String> names) {
        names.stream().filter(name -> !items.containsKey(name)).forEach(removed::add);
    }

    boolean hasRetries() {
        return !retries.isEmpty();
    }

    /** The next part of a rejected response; null if there is none. */
    @Nullable
    Update nextRetry() {
        while (!retries.isEmpty()) {
            List<Followed> again = retries.remove().stream()
                    .filter(item -> contains(item) && item.sent() != null)
                    .toList();
            List<Shape> shapes = again.stream()
                    .flatMap(item -> Stream.ofNullable(item.sent()))
                    .toList();
            if (!again.isEmpty()) {
                return new Update(shapes, shapes, List.of(), again);
            }
        }
        return null;
    }

    /** Whether something may have changed that the client was not told yet. */
    boolean isDue() {
        return !due.isEmpty();
    }

    /** One may have changed. */
    void changed(Followed item) {
        if (contains(item)) {
            due.add(item);
        }
    }

    /** Anything may have changed. */
    void allChanged() {
        due.addAll(items.values());
    }

    /**
     * The next thing to send; null if there is none.
     *
     * @param whole whether the client takes what is missing for deleted
     * @param resources finds a resource as it is now
     */
    @Nullable
    Update next(boolean whole, Function<Followed, @Nullable Shape> resources) {
        List<Shape> changed = new ArrayList<>();
        List<Followed> changedItems = new ArrayList<>();
        int bytes = 0;
        for (Iterator<Followed> items = due.iterator(); items.hasNext() && (whole || bytes <= PART_BYTES); ) {
            Followed item = items.next();
            items.remove();
            Shape now = resources.apply(item);
            if (now == null) {
                // Noted again when it is ready.
                continue;
            }
            Shape sent = item.sent();
            if (sent == null || !sent.version().equals(now.version())) {
                changed.add(now);
                changedItems.add(item);
                bytes += now.sizeBytes();
            }
            // Also where it looks the same: so the newest one is kept, which others are given too.
            item.sent(now);
        }
        if (changed.isEmpty() && removed.isEmpty() && !owed) {
            return null;
        }
        owed = false;
        List<String> gone = List.copyOf(removed);
        removed.clear();
        return new Update(whole ? sent() : changed, changed, gone, List.copyOf(changedItems));
    }
}
