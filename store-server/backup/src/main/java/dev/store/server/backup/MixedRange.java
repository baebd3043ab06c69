package dev.store.server.backup;

import dev.store.raft.v1.BackupChanges;
import dev.store.raft.v1.BackupEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A range of the log for which a history has the objects of two clusters, as after two copies of a data directory have started at once.
 * Nothing tells which of them is the original, so no object in the range is used. An empty object of this name records the range,
 * because a listing has no key to find it.
 */
record MixedRange(long first, long last) {

    /** Compares the objects that overlap, which after a mere leader change agree. */
    static Optional<MixedRange> find(Archive archive, Catalog catalog) throws IOException {
        List<MixedRange> found = new ArrayList<>();
        ChangesName furthest = null;
        for (ChangesName object : catalog.changes()) {
            if (object.isEmpty()) {
                continue;
            }
            if (furthest != null && object.first() <= furthest.last() && contradict(archive, furthest, object)) {
                found.add(new MixedRange(object.first(), Math.max(furthest.last(), object.last())));
            }
            furthest = furthest == null || object.last() > furthest.last() ? object : furthest;
        }
        // Snapshots have no entries to compare, but in one log the revision follows from the index.
        List<Mark> marks = catalog.marks();
        for (int i = 1; i < marks.size(); i++) {
            Mark earlier = marks.get(i - 1);
            Mark later = marks.get(i);
            if (later.revision() < earlier.revision()
                    || (later.index() == earlier.index() && later.revision() != earlier.revision())) {
                found.add(new MixedRange(earlier.index(), later.index()));
            }
        }
        return found.stream()
                .reduce((one, other) ->
                        new MixedRange(Math.min(one.first, other.first), Math.max(one.last, other.last)));
    }

    private static boolean contradict(Archive archive, ChangesName one, ChangesName other) throws IOException {
        Archive lenient = archive.with(archive.envelope().lenient());
        try {
            return contradict(
                    BackupChanges.parseFrom(lenient.read(one.name())),
                    BackupChanges.parseFrom(lenient.read(other.name())),
                    other.first(),
                    Math.min(one.last(), other.last()));
        } catch (BackupException e) {
            return false;
        } catch (Archive.Unreadable e) {
            archive.requireReachable();
            return false;
        }
    }

    /** Whether two objects have different entries in a range that both cover. */
    static boolean contradict(BackupChanges one, BackupChanges other, long first, long last) throws IOException {
        return !identities(one, first, last).equals(identities(other, first, last));
    }

    private static List<List<Long>> identities(BackupChanges changes, long first, long last) throws IOException {
        List<List<Long>> identities = new ArrayList<>();
        for (BackupEntry entry : changes.getEntriesList()) {
            if (first <= entry.getIndex() && entry.getIndex() <= last) {
                identities.add(Continuity.identity(entry));
            }
        }
        return identities;
    }

    boolean overlaps(long from, long to) {
        return from <= last && first <= to;
    }

    String name() {
        return "mixed-" + first + "-" + last;
    }

    String describe() {
        return "two clusters have saved different log entries between " + first + " and " + last;
    }
}
