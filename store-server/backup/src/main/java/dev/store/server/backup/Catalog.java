package dev.store.server.backup;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The contents of an {@link Archive}, as the names of its objects describe them. Objects with other names are ignored. */
final class Catalog {

    /** Starts the name of a file that is being written. The time and a random number follow. */
    static final String PARTIAL = "partial-";

    /** Starts the name of a ledger. A number follows, and the highest one counts. */
    static final String LEDGER = "ledger-";

    /** Marks a history that a cluster has left. No version continues it without an entry that matches its log. */
    static final String FORKED = "forked";

    private static final int MAX_OBJECTS = 1_000_000;
    private static final int MAX_PARTS = 1 << 20;
    private static final String NUMBER = "-(0|[1-9]\\d{0,17})";
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot" + NUMBER.repeat(4));
    private static final Pattern CHANGES = Pattern.compile("changes" + NUMBER.repeat(4));
    private static final Pattern PART = Pattern.compile("part" + NUMBER.repeat(3));
    private static final Pattern PARTIAL_FILE = Pattern.compile(PARTIAL + "(\\d{1,18})-\\d+");
    private static final Pattern MIXED = Pattern.compile("mixed" + NUMBER.repeat(2));
    private static final Pattern LEDGER_FILE = Pattern.compile("ledger" + NUMBER);

    private final NavigableSet<SnapshotName> manifests =
            new TreeSet<>(Comparator.comparing(SnapshotName::mark, Mark.LOG_ORDER));
    private final NavigableSet<ChangesName> changes = new TreeSet<>(Comparator.comparingLong(ChangesName::first)
            .thenComparingLong(ChangesName::last)
            .thenComparingLong(ChangesName::timeMs));
    private final Map<String, Parts> partsByPrefix = new HashMap<>();
    private final Map<String, Long> partialFileTimes = new HashMap<>();
    private final NavigableSet<Long> ledgers = new TreeSet<>();
    private final List<MixedRange> mixedRanges = new ArrayList<>();
    private final Set<String> emptied = new HashSet<>();
    private long lastIndex = -1;
    private long lastPartIndex = -1;
    private boolean forked;
    private int objects;

    /** The stored parts of one snapshot. */
    private static final class Parts {
        final BitSet numbers = new BitSet();
        long index;
        long timeMs;
        long bytes;
    }

    void add(String name, long bytes) {
        if (++objects > MAX_OBJECTS) {
            throw new IllegalStateException("the backup has more than " + MAX_OBJECTS + " objects; delete the oldest");
        }
        if (bytes < Envelope.FIXED_BYTES) {
            emptied.add(name);
        }
        Matcher fields = CHANGES.matcher(name);
        if (fields.matches()) {
            changes.add(changesName(fields, bytes));
            lastIndex = Math.max(lastIndex, number(fields, 2));
        } else if (fields.usePattern(SNAPSHOT).matches()) {
            manifests.add(snapshotName(fields));
            lastIndex = Math.max(lastIndex, number(fields, 1));
        } else if (fields.usePattern(PART).matches() && number(fields, 3) < MAX_PARTS) {
            Parts parts = partsByPrefix.computeIfAbsent(name.substring(0, fields.start(3)), prefix -> new Parts());
            parts.numbers.set((int) number(fields, 3));
            parts.index = number(fields, 1);
            parts.timeMs = number(fields, 2);
            parts.bytes += bytes;
            lastPartIndex = Math.max(lastPartIndex, parts.index);
        } else if (fields.usePattern(PARTIAL_FILE).matches()) {
            partialFileTimes.put(name, number(fields, 1));
        } else if (fields.usePattern(LEDGER_FILE).matches()) {
            ledgers.add(number(fields, 1));
        } else if (fields.usePattern(MIXED).matches()) {
            mixedRanges.add(new MixedRange(number(fields, 1), number(fields, 2)));
        }
        forked |= name.equals(FORKED);
    }

    private static ChangesName changesName(Matcher fields, long bytes) {
        return new ChangesName(number(fields, 1), number(fields, 2), number(fields, 3), number(fields, 4), bytes);
    }

    private static SnapshotName snapshotName(Matcher fields) {
        return new SnapshotName(number(fields, 1), number(fields, 2), number(fields, 3), number(fields, 4));
    }

    private static long number(Matcher fields, int group) {
        return Long.parseLong(fields.group(group));
    }

    /** Whether changes, a manifest or a part with this name were listed. */
    boolean contains(String name) {
        Matcher fields = CHANGES.matcher(name);
        if (fields.matches()) {
            return changes.contains(changesName(fields, 0));
        }
        if (fields.usePattern(SNAPSHOT).matches()) {
            return manifests.contains(snapshotName(fields));
        }
        return fields.usePattern(PART).matches()
                && number(fields, 3) < MAX_PARTS
                && stored(name.substring(0, fields.start(3))).numbers.get((int) number(fields, 3));
    }

    /** Whether an object is too small to be one. A file system that has lost a file's content shows it as empty. */
    boolean isEmptied(String name) {
        return emptied.contains(name);
    }

    List<MixedRange> mixedRanges() {
        return mixedRanges;
    }

    boolean isMixed(long from, long to) {
        return mixedRanges.stream().anyMatch(range -> range.overlaps(from, to));
    }

    boolean isMarkedAsForked() {
        return forked;
    }

    int size() {
        return objects;
    }

    /** The last log index of the changes and manifests; -1 if there is none. */
    long lastIndex() {
        return lastIndex;
    }

    long lastPartIndex() {
        return lastPartIndex;
    }

    /** In log order, also the incomplete ones. */
    List<SnapshotName> snapshots() {
        return List.copyOf(manifests);
    }

    /** In log order. */
    Collection<ChangesName> changes() {
        return changes;
    }

    /** In log order. */
    List<Mark> marks() {
        return Stream.concat(
                        manifests.stream().map(SnapshotName::mark),
                        changes.stream().filter(object -> object.timeMs() != 0).map(ChangesName::mark))
                .sorted(Mark.LOG_ORDER)
                .toList();
    }

    /** The numbers of the ledgers. */
    NavigableSet<Long> ledgers() {
        return ledgers;
    }

    /** The snapshots that have parts but no manifest. Their revision and number of parts are 0. */
    Stream<SnapshotName> unfinishedSnapshots() {
        return partsByPrefix.values().stream()
                .map(parts -> new SnapshotName(parts.index, parts.timeMs, 0, 0))
                .filter(snapshot -> !manifests.contains(snapshot));
    }

    Stream<String> parts(String prefix) {
        return stored(prefix).numbers.stream().mapToObj(number -> prefix + number);
    }

    Optional<String> missingPart(SnapshotName snapshot) {
        int first = stored(snapshot.partPrefix()).numbers.nextClearBit(0);
        return first < snapshot.parts() ? Optional.of(snapshot.partPrefix() + first) : Optional.empty();
    }

    long bytes(SnapshotName snapshot) {
        return stored(snapshot.partPrefix()).bytes;
    }

    Stream<String> partialFilesBefore(long timeMs) {
        return partialFileTimes.entrySet().stream()
                .filter(file -> file.getValue() < timeMs)
                .map(Map.Entry::getKey);
    }

    private Parts stored(String prefix) {
        return partsByPrefix.getOrDefault(prefix, new Parts());
    }
}
