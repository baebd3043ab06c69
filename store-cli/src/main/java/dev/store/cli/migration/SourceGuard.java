package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.command.Input;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Protects the copy from a source that was replaced, rolled back or cleared. Its checks precede the writes that they concern. */
final class SourceGuard {

    private static final int ALLOWANCE_DIVISOR = 10;
    private static final int MAX_ALLOWANCE = 100;

    private final Mirror mirror;
    private final Importer importer;
    private final boolean allowsDeletions;
    private boolean allowsOtherSource;

    /** The lasting entries whose deletion this run has followed, less those that were created since. */
    private long shrunk;

    /** The lasting entries that only the copy still has. Their leases need not be read again. */
    private Set<ByteString> deferred = Set.of();

    SourceGuard(Mirror mirror, Importer importer, Consents consents) {
        this.mirror = mirror;
        this.importer = importer;
        this.allowsDeletions = consents.deletions;
        this.allowsOtherSource = consents.otherSource;
    }

    /** Fails unless the source continues the history that was copied. Otherwise makes it the origin of the copy. */
    void requireSameHistory(Source source, Plan plan) {
        Source.Position now = plan.position;
        // Any source may fill an empty target.
        Origin origin =
                mirror.isEmpty() && difference(mirror.origin(), now, plan.pass) != null ? Origin.NONE : mirror.origin();
        String difference = origin.address().isEmpty() ? null : difference(origin, now, plan.pass);
        String undone = difference == null ? undone(origin, source, plan.pass) : null;
        difference = undone == null ? difference : undone;
        if (!allowsOtherSource) {
            if (undone == null && now.revision() >= origin.revision()) {
                requireNoOtherWriter(origin, plan.pass, difference == null);
            } else if (now.address().equals(origin.address())) {
                mirror.saveRollback();
            }
            if (difference != null) {
                throw otherSource(difference);
            }
        }
        long peak = origin.peak() == 0 ? mirror.durableCount() : origin.peak();
        boolean exact = origin.exact() && difference == null;
        mirror.setOrigin(new Origin(
                now.address(), now.cluster(), now.revision(), peak, exact, exact ? origin.complete() : 0, false));
    }

    /** Finds the writes that the checkpoint's sum cannot show: new counters and versions, and deleted keys on leases. */
    private void requireNoOtherWriter(Origin origin, Pass pass, boolean sameSource) {
        if (pass.diverged != null && origin.exact() && metadata(pass.diverged).newestRevision() > origin.revision()) {
            throw Target.changed(" at " + Report.printable(pass.diverged));
        }
        if (pass.diverged != null || origin.complete() == 0 || (pass.surviving == 0 && !sameSource)) {
            return;
        }
        pass.vanished.forEach((lease, key) -> {
            // Holders renew a lease long before its end, so a recent copy of it has not expired.
            if (mirror.checkpointAgeMillis() < lease.ttlMillis() / 4
                    || importer.leases.remainingMillis(lease.leaseId()) > 0) {
                throw Target.changed(
                        ": it has deleted " + Report.printable(key) + " or revoked its lease",
                        "If you have emptied the target to start again, pass --allow-other-source.");
            }
        });
    }

    /** Describes copies that a restore of the source has lost, although its revision is not lower; null if there are none. */
    private @Nullable String undone(Origin origin, Source source, Pass pass) {
        if (pass.extra.isEmpty() || !origin.exact()) {
            return null;
        }
        ByteString newest = Collections.max(
                pass.extra, Comparator.comparingLong(key -> metadata(key).modified()));
        return origin.rolledBack()
                        || source.hasForgotten(newest, metadata(newest).modified())
                ? "it lacks " + Report.printable(newest)
                        + (origin.rolledBack()
                                ? ", and an earlier run saw its history go back"
                                : ", and shows no deletion of it")
                : null;
    }

    private EntryMetadata metadata(ByteString key) {
        return Objects.requireNonNull(mirror.get(key)).metadata();
    }

    /** Ends the consent to another source, so that it does not cover the next one while the run follows. */
    void copied() {
        allowsOtherSource = false;
    }

    private @Nullable String difference(Origin origin, Source.Position source, Pass pass) {
        if (!origin.cluster().isEmpty() && !origin.cluster().equals(source.cluster())) {
            return "its cluster id is " + source.cluster() + ", not " + Report.printable(Input.bytes(origin.cluster()));
        }
        if (source.revision() < origin.revision()) {
            return "its revision has gone back from " + origin.revision() + " to " + source.revision();
        }
        if (pass.diverged != null) {
            return diverged(pass.diverged);
        }
        if (origin.cluster().isEmpty() && !origin.address().equals(source.address()) && pass.surviving == 0) {
            return "the target was filled from " + Report.printable(Input.bytes(origin.address()))
                    + ", and no entry shows that " + source.address() + " is the same cluster";
        }
        boolean rebuilt =
                isMost(pass.recreated, pass.recreated + pass.surviving) && pass.surviving * 10 <= mirror.durableCount();
        return rebuilt ? pass.recreated + " entries were created anew, and " + pass.surviving + " are the same" : null;
    }

    /** Fails if a pass that writes has met an entry of another history. */
    void requireNotDiverged(Pass pass) {
        if (pass.diverged != null && !allowsOtherSource) {
            throw otherSource(diverged(pass.diverged));
        }
    }

    private static String diverged(ByteString key) {
        return Report.printable(key) + " does not follow from its copy";
    }

    static LocalFailure otherSource(String difference) {
        return new LocalFailure(
                "MIGRATION_CONFLICT",
                "the source is another cluster, or was rebuilt or restored: " + difference,
                "The copy in Store was kept. Check the address. To replace the copy with this source's data, pass --allow-other-source.",
                ExitCode.CONFLICT);
    }

    /**
     * Fails if deletions remove most of the copy, at once or together with earlier ones.
     *
     * @param durableLeft the number of durable entries in the source
     * @param sourceIsEmpty whether the source has no entry of any kind
     */
    void requireMostKept(Collection<ByteString> deleted, long durableLeft, boolean sourceIsEmpty) {
        long peak = Math.max(mirror.origin().peak(), durableLeft);
        Set<ByteString> lasting = lasting(allowsDeletions ? List.of() : deleted);
        long lost = lasting.size();
        if (lost > 0 && sourceIsEmpty) {
            throw stop("the source has no data any more, or hides it from this credential");
        }
        Map<Long, Long> leases = new HashMap<>();
        long size = lost
                + mirror.keys().stream()
                        .filter(key -> !lasting.contains(key) && remainingMillis(key, leases) > Expiry.SOON_MILLIS)
                        .limit(lost)
                        .count();
        if (isMost(lost, size) || (lost == 1 && size == 1 && durableLeft == 0)) {
            throw stop("the source no longer has " + lost + " of the " + size + " copied entries, or hides them");
        }
        if (lost > 0 && isMost(peak - durableLeft, peak)) {
            throw stop("the source has shrunk from " + peak + " to " + durableLeft + " entries");
        }
        mirror.setOrigin(mirror.origin().withPeak(allowsDeletions ? durableLeft : peak));
    }

    static boolean isMost(long part, long whole) {
        return part > 1 && 2 * part > whole;
    }

    private Set<ByteString> lasting(Collection<ByteString> keys) {
        Map<Long, Long> leases = new HashMap<>();
        return keys.stream()
                .filter(key -> deferred.contains(key) || remainingMillis(key, leases) > Expiry.SOON_MILLIS)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private long remainingMillis(ByteString key, Map<Long, Long> leases) {
        Fingerprint copy = Objects.requireNonNull(mirror.get(key));
        Expiry expiry = copy.expiry();
        if (expiry == null) {
            return Long.MAX_VALUE;
        }
        return expiry.leaseId() == 0
                ? copy.metadata().znode().mtime() + expiry.ttlMillis() - System.currentTimeMillis()
                : leases.computeIfAbsent(expiry.leaseId(), importer.leases::remainingMillis);
    }

    static LocalFailure cleared(String message) {
        return new LocalFailure(
                "MIGRATION_CONFLICT",
                message,
                "The copy in Store was kept. If these entries should be deleted there too, pass --allow-deletions.",
                ExitCode.CONFLICT);
    }

    /** The number of entries by which a run that follows may shrink a copy. */
    static long allowance(long size) {
        return Math.min(MAX_ALLOWANCE, Math.max(1, size / ALLOWANCE_DIVISOR));
    }

    /**
     * Chooses the deletions that a run that follows copies now. The start of a slow clearing looks like ordinary deletions, so the
     * copy shrinks only by an allowance. Beyond it, each deletion waits for a new entry or for the final run.
     *
     * @param deleted all keys that only the copy has; a znode's children precede it
     */
    List<ByteString> followed(Collection<ByteString> deleted) {
        Set<ByteString> waiting = lasting(allowsDeletions ? List.of() : deleted);
        shrunk -= mirror.takeCreated();
        boolean allFit = shrunk + waiting.size() <= allowance(mirror.keys().size() + Math.max(0, shrunk));
        List<ByteString> followed = new ArrayList<>();
        for (ByteString key : deleted) {
            // A container may have children that wait, so only keys on short leases can skip the queue.
            if (allFit || shrunk < 0 || (!waiting.contains(key) && isLeased(key))) {
                followed.add(key);
                shrunk += waiting.remove(key) ? 1 : 0;
            }
        }
        shrunk = Math.max(0, shrunk);
        deferred = waiting;
        return followed;
    }

    private boolean isLeased(ByteString key) {
        return Expiry.leaseOf(Objects.requireNonNull(mirror.get(key)).expiry()) != 0;
    }

    /** Also names the deletions that were followed before the clearing showed. */
    private LocalFailure stop(String message) {
        return cleared(message + (shrunk == 0 ? "" : "; this run has already deleted " + shrunk + " in Store"));
    }
}
