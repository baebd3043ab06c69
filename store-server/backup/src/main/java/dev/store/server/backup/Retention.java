package dev.store.server.backup;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which objects a history no longer needs. It reads no clock: the age of an object is the time for which the backup has run
 * since. The caller deletes nothing before it has read all objects that stay.
 *
 * @param anchor the newest usable snapshot that is older than the retention. It and the later changes replace all that came before
 * @param kept the snapshots that stay at any age. A damaged one does not count, but stays too, because its fault may end
 */
record Retention(Coverage coverage, Optional<SnapshotName> anchor, List<SnapshotName> kept) {

    /** @param sinceLastMark measured with a monotonic clock; it lets a full target, which gets no new marks, become free */
    static Retention of(Coverage coverage, BackupSettings settings, Duration sinceLastMark) {
        List<SnapshotName> usable = coverage.snapshots();
        List<SnapshotName> listed = coverage.catalog().snapshots();
        int surplus = usable.size() - settings.keepSnapshots();
        Timeline timeline = coverage.timeline();
        return new Retention(
                coverage,
                timeline.lastOlderThan(settings.retention().minus(sinceLastMark), settings.interval())
                        .flatMap(horizon -> usable.stream()
                                .filter(snapshot ->
                                        timeline.trusts(snapshot.mark()) && !horizon.isBefore(snapshot.mark()))
                                .reduce((older, newer) -> newer)),
                listed.subList(surplus < 0 ? 0 : listed.indexOf(usable.get(surplus)), listed.size()));
    }

    /** The objects that stay and that a restore may read. */
    Stream<String> needed() {
        Catalog catalog = coverage.catalog();
        return Stream.concat(
                catalog.changes().stream()
                        .filter(object -> !object.isEmpty() && !isExpired(object.mark()))
                        .map(ChangesName::name),
                catalog.snapshots().stream()
                        .filter(snapshot -> !isExpired(snapshot)
                                && catalog.missingPart(snapshot).isEmpty())
                        .flatMap(SnapshotName::objects));
    }

    /** The objects that are no longer needed, in an order that is safe to interrupt. */
    List<String> obsolete() {
        Catalog catalog = coverage.catalog();
        return Stream.of(
                        catalog.snapshots().stream()
                                .filter(this::isExpired)
                                .flatMap(snapshot -> Stream.concat(
                                        Stream.of(snapshot.name()), catalog.parts(snapshot.partPrefix()))),
                        catalog.unfinishedSnapshots()
                                .filter(this::isReplaced)
                                .flatMap(snapshot -> catalog.parts(snapshot.partPrefix())),
                        catalog.changes().stream()
                                .filter(object -> isExpired(object.mark()))
                                .map(ChangesName::name),
                        catalog.partialFilesBefore(
                                anchor.map(SnapshotName::timeMs).orElse(0L)))
                .flatMap(names -> names)
                .toList();
    }

    /** Parts without a manifest may be all that is left of a state, because a listing can miss an object. */
    private boolean isReplaced(SnapshotName unfinished) {
        return isExpired(unfinished.mark())
                || coverage.windows().stream()
                        .anyMatch(window -> window.oldest().index() <= unfinished.index()
                                && unfinished.index() <= window.lastIndex());
    }

    private boolean isExpired(SnapshotName snapshot) {
        return isExpired(snapshot.mark()) && !kept.contains(snapshot);
    }

    private boolean isExpired(Mark mark) {
        return anchor.isPresent() && mark.isBefore(anchor.get().mark());
    }
}
