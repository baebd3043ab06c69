package dev.store.server.service.backup;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The contents of an {@link Archive}, as the names of its objects describe them. Objects with other names are ignored. */
final class Catalog {

    /** Starts the name of a file that is being written. The time and a random number follow. */
    static final String PARTIAL = "partial-";

    private static final int MAX_OBJECTS = 1_000_000;
    private static final int MAX_PARTS = 1 << 20;
    private static final String NUMBER = "-(0|[1-9]\\d{0,17})";
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot" + NUMBER.repeat(4));
    private static final Pattern CHANGES = Pattern.compile("changes" + NUMBER.repeat(4));
    private static final Pattern PART = Pattern.compile("part" + NUMBER.repeat(3));
    private static final Pattern PARTIAL_FILE = Pattern.compile(PARTIAL + "(\\d{1,18})-\\d+");

    private final List<SnapshotName> manifests = new ArrayList<>();
    private final List<ChangesName> changes = new ArrayList<>();
    private final Map<String, Parts> partsByPrefix = new HashMap<>();
    private final Map<String, Long> partialFileTimes = new HashMap<>();
    private int objects;

    /** The stored parts of one snapshot. */
    private static final class Parts {
        final BitSet numbers = new BitSet();
        long index;
        long bytes;
    }

    void add(String name, long bytes) {
        if (++objects > MAX_OBJECTS) {
            throw new IllegalStateException("the backup has more than " + MAX_OBJECTS + " objects; delete the oldest");
        }
        Matcher fields = CHANGES.matcher(name);
        if (bytes < Envelope.FIXED_BYTES && !name.startsWith(PARTIAL)) {
            // A file system that has lost a file's content shows it as empty.
            return;
        }
        if (fields.matches()) {
            changes.add(
                    new ChangesName(number(fields, 1), number(fields, 2), number(fields, 3), number(fields, 4), bytes));
        } else if (fields.usePattern(SNAPSHOT).matches()) {
            manifests.add(new SnapshotName(number(fields, 1), number(fields, 2), number(fields, 3), number(fields, 4)));
        } else if (fields.usePattern(PART).matches() && number(fields, 3) < MAX_PARTS) {
            Parts parts = partsByPrefix.computeIfAbsent(name.substring(0, fields.start(3)), prefix -> new Parts());
            parts.numbers.set((int) number(fields, 3));
            parts.index = number(fields, 1);
            parts.bytes += bytes;
        } else if (fields.usePattern(PARTIAL_FILE).matches()) {
            partialFileTimes.put(name, number(fields, 1));
        }
    }

    private static long number(Matcher fields, int group) {
        return Long.parseLong(fields.group(group));
    }

    /** The recovery windows, oldest first. */
    List<Window> windows() {
        changes.sort(Comparator.comparingLong(ChangesName::first)
                .thenComparingLong(ChangesName::last)
                .thenComparingLong(ChangesName::timeMs));
        List<Window> windows = new ArrayList<>();
        long reached = -1;
        int next = 0;
        for (SnapshotName snapshot : complete()) {
            if (snapshot.index() > reached) {
                reached = snapshot.index();
                List<ChangesName> following = new ArrayList<>();
                for (; next < changes.size() && changes.get(next).first() <= reached + 1; next++) {
                    if (changes.get(next).last() >= snapshot.index()) {
                        following.add(changes.get(next));
                        reached = Math.max(reached, changes.get(next).last());
                    }
                }
                windows.add(new Window(new ArrayList<>(), following));
            }
            windows.get(windows.size() - 1).snapshots().add(snapshot);
        }
        return windows;
    }

    /** Says why the newest changes cannot be restored; empty if they can. */
    Optional<String> brokenEnd() {
        long reached = windows().stream().mapToLong(Window::lastIndex).max().orElse(-1);
        return changes.stream()
                .filter(object -> object.last() > reached)
                .findFirst()
                .map(object -> reached < 0
                        ? "it has changes, but no complete snapshot"
                        : "log entries " + (reached + 1) + " to " + (object.first() - 1)
                                + " are missing, and no complete snapshot follows them");
    }

    /** Names the missing objects. */
    List<String> problems() {
        return Stream.concat(
                        manifests.stream()
                                .filter(snapshot -> !isComplete(snapshot))
                                .map(snapshot -> snapshot.partPrefix()
                                        + parts(snapshot).numbers.nextClearBit(0) + " is missing"),
                        brokenEnd().stream())
                .toList();
    }

    long bytes(SnapshotName snapshot) {
        return parts(snapshot).bytes;
    }

    /**
     * The objects that are no longer needed, in an order that is safe to interrupt.
     *
     * @param horizonMs every moment from this time on stays restorable
     * @param keepSnapshots this many of the newest snapshots stay too
     * @param appliedIndex the caller's index as the leader; parts with a higher one may be a later leader's upload in flight
     */
    List<String> obsolete(long horizonMs, int keepSnapshots, long appliedIndex) {
        List<SnapshotName> complete = complete();
        Set<SnapshotName> kept =
                Set.copyOf(complete.subList(Math.max(0, complete.size() - keepSnapshots), complete.size()));
        SnapshotName anchor = complete.stream()
                .takeWhile(snapshot -> snapshot.timeMs() <= horizonMs)
                .reduce(new SnapshotName(-1, 0, 0, 0), (older, newer) -> newer);
        List<String> names = new ArrayList<>();
        Map<String, Parts> unused = new HashMap<>(partsByPrefix);
        for (SnapshotName snapshot : manifests) {
            if (snapshot.index() <= anchor.index() && snapshot.timeMs() < anchor.timeMs() && !kept.contains(snapshot)) {
                names.add(snapshot.name());
            } else {
                unused.remove(snapshot.partPrefix());
            }
        }
        unused.forEach((prefix, parts) -> {
            if (parts.index <= appliedIndex) {
                parts.numbers.stream().forEach(number -> names.add(prefix + number));
            }
        });
        changes.stream()
                .filter(object -> object.last() <= anchor.index() && object.timeMs() < anchor.timeMs())
                .forEach(object -> names.add(object.name()));
        partialFileTimes.forEach((name, timeMs) -> {
            if (timeMs < horizonMs) {
                names.add(name);
            }
        });
        return names;
    }

    private List<SnapshotName> complete() {
        return manifests.stream()
                .filter(this::isComplete)
                .sorted(Comparator.comparingLong(SnapshotName::index).thenComparingLong(SnapshotName::timeMs))
                .toList();
    }

    private boolean isComplete(SnapshotName snapshot) {
        return parts(snapshot).numbers.nextClearBit(0) >= snapshot.parts();
    }

    private Parts parts(SnapshotName snapshot) {
        return partsByPrefix.getOrDefault(snapshot.partPrefix(), new Parts());
    }
}
