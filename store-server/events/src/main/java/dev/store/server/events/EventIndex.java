package dev.store.server.events;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventKind;
import dev.store.api.v1.ReviewTarget;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Operators' changes in memory, in the order of their revisions. Not thread-safe.
 *
 * <p>If events are dropped for lack of room, a <em>gap</em> takes the place of the last one. That is an event without a kind, which is
 * stored and expires like any other, and tells a search that its result is incomplete.
 */
final class EventIndex {
    /** The heap that an event takes in addition to its encoded size. */
    private static final int OVERHEAD_BYTES = 400;

    /** A search reads this many events in order, which fills the page unless its filter matches few. */
    private static final int SCANNED_EVENTS = 1_000;

    /** A namespace that uses less than this is no flood. */
    private static final int MIN_SHARE_BYTES = 16 << 10;

    private static final Interner<String> NAMES = Interners.newWeakInterner();

    /** The revision of an event, and its index among the operators' changes of that revision. It is the same on all members. */
    record Position(long revision, long index) implements Comparable<Position> {
        private static final ByteString PREFIX = RecordKey.of(RecordKind.EVENT);

        static Position of(ByteString key) {
            return new Position(RecordKey.number(key.substring(0, key.size() - Long.BYTES)), RecordKey.number(key));
        }

        ByteString key() {
            return RecordKey.numbered(RecordKey.numbered(PREFIX, revision), index);
        }

        /** The events of one revision are in descending order, because a search runs backwards and returns them as they happened. */
        @Override
        public int compareTo(Position other) {
            return revision == other.revision
                    ? Long.compare(other.index, index)
                    : Long.compare(revision, other.revision);
        }

        static Position after(long revision) {
            return new Position(revision, -1);
        }
    }

    /** What must change so that the index fits into its limit. */
    record Eviction(Map<Position, ChangeEvent> gaps, List<Position> removed) {}

    /** All that a filter, apart from its times, and a permission can tell of an event. Most subjects have many events. */
    private record Subject(
            String namespace,
            EventKind kind,
            String name,
            String principal,
            String author,
            String approver,
            List<ReviewTarget> targets) {
        static Subject of(ChangeEvent event) {
            ChangeEvent.ConfigDetails config = event.getConfig();
            return new Subject(
                    event.getNamespace(),
                    event.getKind(),
                    event.getName(),
                    event.getPrincipal(),
                    config.getAuthor(),
                    config.getReview().getApprover(),
                    config.getRequest().getTargetsList());
        }
    }

    private final NavigableMap<Position, ChangeEvent> events = new TreeMap<>();
    private final Map<Subject, NavigableMap<Position, ChangeEvent>> bySubject = new HashMap<>();
    private final Map<Position, ChangeEvent> gaps = new HashMap<>();
    private long bytes;

    static boolean isGap(ChangeEvent event) {
        return event.getKind() == EventKind.EVENT_KIND_UNSPECIFIED;
    }

    long bytes() {
        return bytes;
    }

    void put(Position position, ChangeEvent event) {
        remove(position);
        bytes += size(event);
        ChangeEvent stored = event.toBuilder()
                .setNamespace(NAMES.intern(event.getNamespace()))
                .setName(NAMES.intern(event.getName()))
                .setPrincipal(NAMES.intern(event.getPrincipal()))
                .build();
        events.put(position, stored);
        bySubject.computeIfAbsent(Subject.of(stored), _ -> new TreeMap<>()).put(position, stored);
        if (isGap(stored)) {
            gaps.put(position, stored);
        }
    }

    void remove(Position position) {
        ChangeEvent removed = events.remove(position);
        if (removed != null) {
            bytes -= size(removed);
            gaps.remove(position);
            bySubject.computeIfPresent(Subject.of(removed), (_, same) -> {
                same.remove(position);
                return same.isEmpty() ? null : same;
            });
        }
    }

    Collection<ChangeEvent> gaps() {
        return gaps.values();
    }

    /** The newest revision whose events are all before a time, by bisection. Timestamps never fall. */
    long revisionBefore(long timeMs) {
        long low = 0;
        long high = events.isEmpty() ? 0 : events.lastKey().revision();
        while (low < high) {
            long middle = high - (high - low) / 2;
            Map.Entry<Position, ChangeEvent> last = events.lowerEntry(Position.after(middle));
            if (last == null || last.getValue().getAtMs() < timeMs) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /**
     * The events up to and including a revision, newest first. After the first ones, it leaves out those of other subjects. A search
     * therefore costs its page, and at most one test of each subject.
     *
     * @param wanted tests a subject by one of its events
     */
    Iterator<ChangeEvent> newestFirst(long revision, Predicate<ChangeEvent> wanted) {
        return new AbstractIterator<>() {
            private Iterator<Map.Entry<Position, ChangeEvent>> rest =
                    through(revision).descendingMap().entrySet().iterator();
            private int read;

            @Override
            protected @Nullable ChangeEvent computeNext() {
                if (!rest.hasNext()) {
                    return endOfData();
                }
                Map.Entry<Position, ChangeEvent> next = rest.next();
                if (++read == SCANNED_EVENTS) {
                    rest = before(next.getKey(), wanted);
                }
                return next.getValue();
            }
        };
    }

    private Iterator<Map.Entry<Position, ChangeEvent>> before(Position position, Predicate<ChangeEvent> wanted) {
        return Iterators.mergeSorted(
                bySubject.values().stream()
                        .filter(same -> wanted.test(same.firstEntry().getValue()))
                        .map(same -> same.headMap(position, false)
                                .descendingMap()
                                .entrySet()
                                .iterator())
                        .toList(),
                Map.Entry.<Position, ChangeEvent>comparingByKey().reversed());
    }

    /** A live view of the events up to and including a revision, oldest first. */
    NavigableMap<Position, ChangeEvent> through(long revision) {
        return Collections.unmodifiableNavigableMap(events.headMap(Position.after(revision), false));
    }

    /**
     * Chooses the events to drop: the oldest ones of the largest namespaces, so that one team's flood leaves the others' events alone. It frees
     * a tenth of the limit, because it reads the whole index.
     */
    Eviction evictionFor(long maxBytes) {
        Eviction eviction = new Eviction(new HashMap<>(), new ArrayList<>());
        if (bytes <= maxBytes) {
            return eviction;
        }
        Map<String, Long> sizes = new HashMap<>();
        events.values().forEach(event -> sizes.merge(event.getNamespace(), size(event), Long::sum));
        long room = maxBytes / 10 * 9;
        long share = Math.max(MIN_SHARE_BYTES, fairShare(sizes.values(), room));
        Map<Position, ChangeEvent> kept = new LinkedHashMap<>();
        events.forEach((position, event) -> {
            long before = sizes.getOrDefault(event.getNamespace(), 0L);
            sizes.put(event.getNamespace(), before - size(event));
            if (before - size(event) > share) {
                eviction.removed.add(position);
            } else if (before > share) {
                eviction.gaps.put(position, gapFor(event));
                kept.put(position, gapFor(event));
            } else {
                kept.put(position, event);
            }
        });
        dropOldest(kept, room, eviction);
        return eviction;
    }

    /** With very many namespaces, even the smallest shares do not fit. The oldest events then go, and one gap stands for all namespaces. */
    private static void dropOldest(Map<Position, ChangeEvent> kept, long room, Eviction eviction) {
        long excess = kept.values().stream().mapToLong(EventIndex::size).sum() - room - room / 20;
        for (Map.Entry<Position, ChangeEvent> each : kept.entrySet()) {
            if (excess <= 0) {
                return;
            }
            excess -= size(each.getValue());
            if (excess > 0) {
                eviction.gaps.remove(each.getKey());
                eviction.removed.add(each.getKey());
            } else {
                eviction.gaps.put(
                        each.getKey(),
                        gapFor(each.getValue()).toBuilder().clearNamespace().build());
            }
        }
    }

    /** The largest size to which all namespaces can be cut so that their sum fits (max-min fairness). */
    private static long fairShare(Collection<Long> sizes, long room) {
        long left = room;
        int namespaces = sizes.size();
        for (long size : sizes.stream().sorted().toList()) {
            if (size > left / namespaces) {
                return left / namespaces;
            }
            left -= size;
            namespaces--;
        }
        return room;
    }

    private static ChangeEvent gapFor(ChangeEvent last) {
        return ChangeEvent.newBuilder()
                .setRevision(last.getRevision())
                .setAtMs(last.getAtMs())
                .setNamespace(last.getNamespace())
                .build();
    }

    private static long size(ChangeEvent event) {
        return OVERHEAD_BYTES + (long) event.getSerializedSize();
    }
}
