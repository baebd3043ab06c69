package dev.store.server.discovery.regions;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.v1.RegionSyncRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * What the leader knows of the age of each copy. A copy is as old as the latest request for which the source has confirmed it. That is
 * measured on this member's monotonic clock, so neither a slow link nor a wrong clock makes it look younger. Thread-safe.
 */
public final class CopyProgress {

    public static final Duration STALE_AFTER = Duration.ofSeconds(30);

    /** How often the time of the latest proof is stored, for the next leader. */
    public static final Duration RECORD_EVERY = Duration.ofMinutes(5);

    private record Key(ImportId id, ImportId.Part part) {}

    /** The progress of one part in this member's term as the leader. */
    public static final class Tracker {
        private final LongSupplier nanoClock;
        private final RegionSelection selection;
        private final long startedNanos;

        @GuardedBy("this")
        private OptionalLong provenNanos = OptionalLong.empty();

        @GuardedBy("this")
        private final CopyStatus.Builder status = CopyStatus.newBuilder();

        private Tracker(LongSupplier nanoClock, RegionSelection selection) {
            this.selection = selection;
            this.nanoClock = nanoClock;
            this.startedNanos = nanoClock.getAsLong();
        }

        /** Records that the source has confirmed the copy, in response to a request that was sent at {@code askedNanos}. */
        public synchronized void proven(long askedNanos, boolean sourceEvacuated, List<String> kept) {
            provenNanos = OptionalLong.of(askedNanos);
            status.clear().setSourceEvacuated(sourceEvacuated).addAllKept(kept);
        }

        public synchronized void failed(String error) {
            status.setError(error);
        }

        /** The time since the latest proof of this term, in ms. */
        public synchronized OptionalLong ageMs() {
            return provenNanos.stream()
                    .map(at -> TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - at))
                    .findAny();
        }

        public synchronized boolean isOverdue() {
            return nanoClock.getAsLong() - provenNanos.orElse(startedNanos) > STALE_AFTER.toNanos();
        }

        public synchronized boolean isSourceEvacuated() {
            return status.getSourceEvacuated();
        }

        private synchronized CopyStatus.Builder details() {
            return status.clone();
        }
    }

    private final RegionView regions;
    private final LongSupplier nanoClock;
    private final LongSupplier wallClock;
    private final Map<Key, Tracker> trackers = new ConcurrentHashMap<>();

    public CopyProgress(RegionView regions, LongSupplier nanoClock, LongSupplier wallClock) {
        this.regions = regions;
        this.nanoClock = nanoClock;
        this.wallClock = wallClock;
    }

    /** A proof holds only for the selection that it was made for. */
    public Tracker track(ImportId id, ImportId.Part part, RegionSelection selection) {
        return trackers.compute(
                new Key(id, part),
                (key, known) ->
                        known != null && known.selection.equals(selection) ? known : new Tracker(nanoClock, selection));
    }

    /** Forgets the parts that this member does not copy. */
    public void retain(BiPredicate<ImportId, ImportId.Part> copied) {
        trackers.keySet().removeIf(key -> !copied.test(key.id, key.part));
    }

    /** Whether a copy is stale for a leader that has no proof of its own. Leaders that replace each other quickly must not keep an old copy fresh. */
    public static boolean isStale(RegionSyncRecord stored, long nowMs) {
        return stored.getStale()
                || (stored.getProvenAtMs() != 0
                        && nowMs - stored.getProvenAtMs()
                                > RECORD_EVERY.plus(STALE_AFTER).toMillis());
    }

    public CopyStatus status(ImportId id, ImportId.Part part) {
        Tracker tracker = trackers.get(new Key(id, part));
        if (tracker != null
                && !tracker.selection.equals(
                        part.of(regions.imported(id).value().getSelection()))) {
            tracker = null;
        }
        RegionSyncRecord stored = regions.sync(id, part).value();
        CopyStatus.Builder status = tracker == null ? CopyStatus.newBuilder() : tracker.details();
        OptionalLong proven = tracker == null ? OptionalLong.empty() : tracker.ageMs();
        if (proven.isPresent()) {
            status.setAgeMs(proven.getAsLong());
        } else if (stored.getProvenAtMs() != 0) {
            status.setAgeMs(Math.max(0, wallClock.getAsLong() - stored.getProvenAtMs()));
        }
        if (part == ImportId.Part.CONFIGURATION && regions.imported(id).value().getPaused()) {
            return status.clearError().setState(CopyStatus.State.STATE_PAUSED).build();
        }

        if (tracker != null && tracker.isOverdue() && status.getError().isEmpty()) {
            status.setError("the source's changes have not arrived completely; the link may be too slow for them");
        }
        if ((tracker != null && tracker.isOverdue()) || (proven.isEmpty() && isStale(stored, wallClock.getAsLong()))) {
            return status.setState(CopyStatus.State.STATE_STALE).build();
        }
        return status.setState(proven.isPresent() ? CopyStatus.State.STATE_FRESH : CopyStatus.State.STATE_CONNECTING)
                .build();
    }
}
