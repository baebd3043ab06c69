package dev.store.server.backup;

import dev.store.raft.BackupSource;
import dev.store.raft.v1.BackupChanges;
import dev.store.raft.v1.BackupEntry;
import dev.store.raft.v1.BackupPosition;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this member's log continues a history. A cluster that was started on old disk images keeps its founding id, but writes
 * other entries at indexes that the history already has. Continuing it would mix two logs, and the retention would delete the newer
 * writes. The member must have applied all entries that were committed when the history was listed.
 */
final class Continuity {

    enum Verdict {
        CONTINUES,
        /** The history has no entry to compare, and nothing contradicts it. */
        PLAUSIBLE,
        /** The log no longer has the entries that could be compared. */
        UNKNOWN,
        FORKED
    }

    /** Each comparison reads an object and the end of the log. */
    private static final int MAX_COMPARED = 4;

    private final BackupSource source;
    private List<ChangesName> comparedOverlaps = List.of();

    Continuity(BackupSource source) {
        this.source = source;
    }

    Verdict check(Archive archive, Catalog catalog, BackupPosition known) throws IOException {
        if (catalog.lastIndex() < 0) {
            return Verdict.PLAUSIBLE;
        }
        List<ChangesName> objects =
                catalog.changes().stream().filter(object -> !object.isEmpty()).toList();
        if (source.applied().position().index() < catalog.lastIndex()
                || !catalog.mixedRanges().isEmpty()
                || hasSecondWriter(archive, objects)) {
            return Verdict.FORKED;
        }
        if (known.getHistory().equals(archive.history())
                && catalog.contains(known.getNewest())
                && catalog.lastIndex() <= known.getIndex()) {
            return Verdict.CONTINUES;
        }
        boolean matched = false;
        for (ChangesName object : newest(objects)) {
            Verdict verdict = compare(archive, object);
            if (verdict == Verdict.FORKED || (verdict == Verdict.CONTINUES && object.last() == catalog.lastIndex())) {
                return verdict;
            }
            matched |= verdict == Verdict.CONTINUES;
        }
        return catalog.isMarkedAsForked() && !matched ? Verdict.UNKNOWN : compareTimes(catalog);
    }

    /** Objects overlap after a leader change, but also if a copy of this cluster runs beside it. */
    private boolean hasSecondWriter(Archive archive, List<ChangesName> objects) throws IOException {
        Set<ChangesName> overlapping = new HashSet<>();
        for (int i = 1; i < objects.size(); i++) {
            if (objects.get(i).first() <= objects.get(i - 1).last()) {
                overlapping.addAll(objects.subList(i - 1, i + 1));
            }
        }
        List<ChangesName> overlaps = newest(overlapping);
        for (ChangesName object : overlaps) {
            if (!comparedOverlaps.contains(object) && compare(archive, object) == Verdict.FORKED) {
                return true;
            }
        }
        comparedOverlaps = overlaps;
        return false;
    }

    private static List<ChangesName> newest(Collection<ChangesName> objects) {
        return objects.stream()
                .sorted(Comparator.comparingLong(ChangesName::last).reversed())
                .limit(MAX_COMPARED)
                .toList();
    }

    /** Compares the last entry of an object with the log. */
    private Verdict compare(Archive archive, ChangesName object) throws IOException {
        List<BackupEntry> entries;
        try {
            entries = BackupChanges.parseFrom(
                            archive.with(archive.envelope().lenient()).read(object.name()))
                    .getEntriesList();
        } catch (BackupException | Archive.Unreadable e) {
            // The scrub reads this object first, and reports it.
            return Verdict.UNKNOWN;
        }
        AtomicReference<BackupEntry> own = new AtomicReference<>();
        if (!readLast(object.first(), object.last(), own) || (entries.isEmpty() && own.get() == null)) {
            return Verdict.UNKNOWN;
        }
        return identity(own.get()).equals(identity(entries.isEmpty() ? null : entries.get(entries.size() - 1)))
                ? Verdict.CONTINUES
                : Verdict.FORKED;
    }

    /** An entry that was written after the last object cannot be the one that the history has at its index. */
    private Verdict compareTimes(Catalog catalog) throws IOException {
        AtomicReference<BackupEntry> found = new AtomicReference<>();
        if (!readLast(catalog.lastIndex(), catalog.lastIndex(), found)) {
            return Verdict.UNKNOWN;
        }
        BackupEntry own = found.get();
        OptionalLong savedMs = catalog.marks().stream()
                .filter(mark -> mark.index() == catalog.lastIndex())
                .mapToLong(Mark::timeMs)
                .min();
        return own != null
                        && savedMs.isPresent()
                        && Replay.clockMs(LogBatch.parseFrom(own.getBatch())) > savedMs.getAsLong() + Timeline.SKEW_MS
                ? Verdict.UNKNOWN
                : Verdict.PLAUSIBLE;
    }

    /** Finds the last entry with commands in a range. Returns false if the log no longer has the range. */
    private boolean readLast(long first, long last, AtomicReference<BackupEntry> found) throws IOException {
        return source.readLog(first, source.applied().position(), entry -> {
            if (entry.getIndex() <= last) {
                found.set(entry);
            }
        });
    }

    /** Both logs can have the same term. The commands are no part of it, because {@code raft.step-over} removes them. */
    static List<Long> identity(@Nullable BackupEntry entry) throws IOException {
        return entry == null
                ? List.of()
                : List.of(
                        entry.getIndex(),
                        entry.getTerm(),
                        LogBatch.parseFrom(entry.getBatch()).getWallTimeMs());
    }
}
