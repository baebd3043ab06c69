package dev.store.server.backup;

import dev.store.raft.v1.BackupLedger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The moments that one history can restore: its {@link Catalog}, without the objects that its ledger names as damaged. Immutable. */
final class Coverage {

    /** A range of the log that no usable object holds. */
    record Hole(long first, long last) {
        String describe() {
            return "log entries " + first + " to " + last + " are missing or damaged";
        }
    }

    /** Above the longest {@code backup.interval}. */
    private static final long RECENT_MS = 70_000;

    private final Archive archive;
    private final Catalog catalog;
    private final BackupLedger ledger;
    private final long nowMs;
    private final Timeline timeline;
    private final List<SnapshotName> snapshots;
    private final List<ChangesName> changes;
    private final List<Window> windows = new ArrayList<>();

    Coverage(Archive archive, Catalog catalog, BackupLedger ledger, long nowMs) {
        this.archive = archive;
        this.catalog = catalog;
        this.ledger = ledger;
        this.nowMs = nowMs;
        // The name of a damaged object is still true.
        List<Mark> marks = catalog.marks();
        this.timeline = Timeline.of(marks, ledger, nowMs);
        this.snapshots = catalog.snapshots().stream()
                .filter(snapshot -> catalog.missingPart(snapshot).isEmpty()
                        && !catalog.isMixed(snapshot.index(), snapshot.index())
                        && snapshot.objects().allMatch(this::isUsable))
                .toList();
        this.changes = catalog.changes().stream()
                .filter(object ->
                        !object.isEmpty() && isUsable(object.name()) && !catalog.isMixed(object.first(), object.last()))
                .toList();
        findWindows(marks);
    }

    private boolean isUsable(String name) {
        return !ledger.containsDamaged(name) && !catalog.isEmptied(name);
    }

    private void findWindows(List<Mark> marks) {
        int next = 0;
        for (int from = 0, to = 0; from < snapshots.size(); from = to) {
            long first = snapshots.get(from).index();
            long reached = first;
            List<ChangesName> following = new ArrayList<>();
            for (; next < changes.size() && changes.get(next).first() <= reached + 1; next++) {
                if (changes.get(next).last() > first) {
                    following.add(changes.get(next));
                    reached = Math.max(reached, changes.get(next).last());
                }
            }
            while (to < snapshots.size() && snapshots.get(to).index() <= reached) {
                to++;
            }
            List<Mark> all = between(marks, first, reached);
            windows.add(new Window(
                    snapshots.subList(from, to),
                    following,
                    between(timeline.trusted(), first, reached),
                    reached,
                    all.get(all.size() - 1).revision()));
        }
    }

    private static List<Mark> between(List<Mark> marks, long firstIndex, long lastIndex) {
        // No mark has a negative time, so each search returns an insertion point.
        return marks.subList(
                -Collections.binarySearch(marks, new Mark(firstIndex, -1, 0, false), Mark.LOG_ORDER) - 1,
                -Collections.binarySearch(marks, new Mark(lastIndex + 1, -1, 0, false), Mark.LOG_ORDER) - 1);
    }

    /** The coverage if exactly these objects are damaged. */
    Coverage withDamaged(Map<String, String> damaged) {
        return with(ledger.toBuilder().clearDamaged().putAllDamaged(damaged).build());
    }

    Coverage with(BackupLedger changed) {
        return changed.equals(ledger) ? this : new Coverage(archive, catalog, changed, nowMs);
    }

    Archive archive() {
        return archive;
    }

    String history() {
        return archive.history();
    }

    Catalog catalog() {
        return catalog;
    }

    BackupLedger ledger() {
        return ledger;
    }

    Timeline timeline() {
        return timeline;
    }

    /** The usable snapshots, oldest first. */
    List<SnapshotName> snapshots() {
        return snapshots;
    }

    /** Oldest first. */
    List<Window> windows() {
        return windows;
    }

    /** The window with the newest changes; empty if they cannot be restored. */
    Optional<Window> latest() {
        return windows.stream()
                .filter(window -> window.lastIndex() >= reachedIndex())
                .findFirst();
    }

    /** How far the log is known to have come. The ledger and the parts of a snapshot can outlast the other objects. */
    private long reachedIndex() {
        return Math.max(catalog.lastIndex(), Math.max(catalog.lastPartIndex(), ledger.getFloorIndex()));
    }

    /** The last window that has a moment. */
    Optional<Window> find(Moment moment) {
        return moment.isLatest()
                ? latest()
                : windows.stream().filter(moment::isIn).reduce((older, newer) -> newer);
    }

    /** When the history began, as far as that is known. */
    long beganMs() {
        long firstMs =
                timeline.trusted().isEmpty() ? 0 : timeline.trusted().get(0).timeMs();
        return ledger.getBeganMs() == 0 ? firstMs : Math.min(firstMs, ledger.getBeganMs());
    }

    /** When the history was last seen running, even if that moment cannot be restored. */
    long endedMs() {
        return timeline.trusted().isEmpty()
                ? 0
                : timeline.trusted().get(timeline.trusted().size() - 1).timeMs();
    }

    /** Whether the cluster may still run. */
    boolean isRecent() {
        return nowMs - endedMs() < RECENT_MS;
    }

    /** The holes in the changes that the retention keeps, oldest first. */
    List<Hole> holes() {
        List<Hole> holes = new ArrayList<>();
        long reached = snapshots.isEmpty()
                ? catalog.lastIndex()
                : Math.max(snapshots.get(0).index(), ledger.getFloorIndex());
        for (ChangesName object : changes) {
            if (object.first() > reached + 1) {
                holes.add(new Hole(reached + 1, object.first() - 1));
            }
            reached = Math.max(reached, object.last());
        }
        if (reached < catalog.lastIndex()) {
            holes.add(new Hole(reached + 1, catalog.lastIndex()));
        }
        return holes;
    }

    /** The snapshot at which the changes begin, for a history without a ledger. Older ones are single moments that were kept. */
    Optional<SnapshotName> floor() {
        long index = catalog.changes().stream()
                .mapToLong(ChangesName::last)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        return windows.stream().map(Window::oldest).reduce((older, newer) -> newer.index() <= index ? newer : older);
    }

    /** Describes the gaps that no operator has accepted. */
    List<String> gaps() {
        return lostRevisions().entrySet().stream()
                .filter(gap -> ledger.getAcceptedGapsMap().entrySet().stream()
                        .noneMatch(
                                accepted -> accepted.getKey() <= gap.getKey() && gap.getValue() <= accepted.getValue()))
                .map(gap -> "revisions " + gap.getKey() + " to " + gap.getValue() + " cannot be restored")
                .toList();
    }

    /** The first and the last revision of each range before the last window that should be restorable, but is not. */
    Map<Long, Long> lostRevisions() {
        Map<Long, Long> gaps = new TreeMap<>();
        long next =
                ledger.getBeganMs() == 0 ? floor().map(SnapshotName::revision).orElse(0L) : ledger.getFromRevision();
        for (Window window : windows) {
            if (window.oldest().revision() > next) {
                gaps.put(next, window.oldest().revision() - 1);
            }
            next = Math.max(next, window.lastRevision() + 1);
        }
        return gaps;
    }

    /** Says why the newest changes cannot be restored; empty if they can. */
    Optional<String> brokenEnd() {
        if (latest().isPresent() || catalog.lastIndex() < 0) {
            return Optional.empty();
        }
        if (windows.isEmpty()) {
            return Optional.of("it has changes, but no complete snapshot");
        }
        long first = windows.get(windows.size() - 1).lastIndex() + 1;
        Hole hole = holes().stream()
                .filter(listed -> listed.last() >= first)
                .findFirst()
                .orElse(new Hole(first, reachedIndex()));
        return Optional.of(hole.describe() + ", and no complete snapshot follows them");
    }

    /** Describes the objects that are known to be damaged, and the missing parts of snapshots. */
    List<String> damage() {
        return Stream.concat(
                        ledger.getDamagedMap().values().stream().sorted(),
                        catalog.snapshots().stream()
                                .flatMap(snapshot -> catalog.missingPart(snapshot).stream())
                                .map(part -> part + " is missing"))
                .toList();
    }

    /** All that is wrong, for a listing. */
    List<String> problems() {
        return Stream.of(
                        Failures.first(catalog.mixedRanges().stream()
                                .map(MixedRange::describe)
                                .toList()),
                        Failures.first(damage()),
                        Failures.first(gaps()),
                        brokenEnd().stream().toList())
                .flatMap(List::stream)
                .toList();
    }
}
