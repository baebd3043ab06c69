package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.command.Input;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Protects the copy from a source that was replaced, rolled back or cleared. Its checks precede the writes that they concern. */
final class SourceGuard {
    /** The loss of a key that would expire this soon is no loss. */
    private static final long SHORT_LEASE_MILLIS = 60_000;

    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_HOLD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Mirror mirror;
    private final Importer importer;
    private final boolean allowsDeletions;
    private boolean allowsOtherSource;

    /** The largest size of the copy in this run, and the entries lost since. Unlike the peak, these include keys on long leases. */
    private long largest;

    private long lostSinceLargest;

    /** The number of deletions that are held back, since when, and when it last grew. */
    private int held;

    private long heldSinceNanos;
    private long grownNanos;
    private long createdWhileHeld;

    SourceGuard(Mirror mirror, Importer importer, Consents consents) {
        this.mirror = mirror;
        this.importer = importer;
        this.allowsDeletions = consents.deletions;
        this.allowsOtherSource = consents.otherSource;
    }

    /** Fails unless the source continues the history that was copied. Otherwise makes it the origin of the copy. */
    void requireSameHistory(Source.Position source, Pass pass) {
        Origin origin = mirror.origin();
        String difference = origin.address().isEmpty() ? null : difference(origin, source, pass);
        if (difference != null && !allowsOtherSource) {
            throw otherSource(difference);
        }
        long peak = origin.peak() == 0 ? mirror.durableCount() : origin.peak();
        mirror.setOrigin(new Origin(
                source.address(), source.cluster(), source.revision(), peak, origin.exact() && difference == null));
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
        return Report.printable(key) + " does not follow from its copy (or another client has rewritten that copy)";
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
        long lost = allowsDeletions ? 0 : countLost(deleted);
        if (lost > 0 && sourceIsEmpty) {
            throw cleared("the source has no data any more, or hides it from this credential");
        }
        long size = mirror.keys().size();
        lostSinceLargest = lost + (size >= largest ? 0 : Math.min(lostSinceLargest, largest - size));
        largest = Math.max(largest, size);
        if (isMost(lost, size) || (lost > 0 && isMost(lostSinceLargest, largest))) {
            throw cleared("the source no longer has " + lostSinceLargest + " of the " + largest
                    + " copied entries, or hides them");
        }
        if (lost > 0 && isMost(peak - durableLeft, peak)) {
            throw cleared("the source has shrunk from " + peak + " to " + durableLeft + " entries");
        }
        mirror.setOrigin(mirror.origin().withPeak(allowsDeletions ? durableLeft : peak));
    }

    static boolean isMost(long part, long whole) {
        return part > 1 && 2 * part > whole;
    }

    private long countLost(Collection<ByteString> deleted) {
        Map<Long, Boolean> lasting = new HashMap<>();
        long lost = 0;
        for (ByteString key : deleted) {
            Fingerprint copy = Objects.requireNonNull(mirror.get(key));
            Expiry expiry = copy.expiry();
            boolean lasts = expiry == null
                    || (expiry.leaseId() == 0
                            ? copy.metadata().znode().mtime() + expiry.ttlMillis() - System.currentTimeMillis()
                                    > SHORT_LEASE_MILLIS
                            : lasting.computeIfAbsent(
                                    expiry.leaseId(), id -> importer.remainingMillis(id) > SHORT_LEASE_MILLIS));
            lost += lasts ? 1 : 0;
        }
        return lost;
    }

    static LocalFailure cleared(String message) {
        return new LocalFailure(
                "MIGRATION_CONFLICT",
                message,
                "The copy in Store was kept. If these entries should be deleted there too, pass --allow-deletions.",
                ExitCode.CONFLICT);
    }

    /**
     * Whether a run that follows should hold its deletions back. While more keep arriving, a client may be clearing the source
     * key by key, and the whole series is judged together. A source that creates half as many entries as it deletes is not being cleared.
     */
    boolean holdsBack(int deletions, long created) {
        long now = System.nanoTime();
        heldSinceNanos = held == 0 ? now : heldSinceNanos;
        grownNanos = deletions > held ? now : grownNanos;
        createdWhileHeld = created + (held == 0 ? 0 : createdWhileHeld);
        boolean holds = !allowsDeletions
                && deletions > 2 * createdWhileHeld
                && now - grownNanos < QUIET_NANOS
                && now - heldSinceNanos < MAX_HOLD_NANOS;
        held = holds ? deletions : 0;
        return holds;
    }
}
