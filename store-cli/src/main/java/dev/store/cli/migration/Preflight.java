package dev.store.cli.migration;

import dev.store.api.error.StoreException;
import dev.store.api.v1.CheckImportResponse;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportLimit;
import dev.store.api.v1.ImportedLease;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets Store examine all changes of a plan, so that a copy that it would refuse halfway is not begun. */
final class Preflight {
    private final Importer importer;
    private final Target target;
    private final long sourceRevision;
    private final Batches batches = new Batches(this::check);
    private final Set<Long> leases = new HashSet<>();

    /** For each limit, the sum of the needs and the latest free room. */
    private final Map<String, ImportLimit> limits = new LinkedHashMap<>();

    private @Nullable RuntimeException refusal;

    Preflight(Importer importer, Target target, long sourceRevision) {
        this.importer = importer;
        this.target = target;
        this.sourceRevision = sourceRevision;
    }

    void add(Target.Change change) {
        batches.add(change);
    }

    /** Runs a check unless one has failed. The failure waits, so that the whole plan is printed first. */
    void attempt(Runnable check) {
        try {
            if (refusal == null) {
                check.run();
            }
        } catch (StoreException | LocalFailure e) {
            refusal = e;
        }
    }

    private void check(List<Target.Change> changes) {
        attempt(() -> {
            ImportBatch.Builder batch = importer.batch(changes, sourceRevision);
            List<ImportedLease> uncounted = batch.getLeasesList().stream()
                    .filter(lease -> leases.add(lease.getLeaseId()))
                    .toList();
            CheckImportResponse response = importer.check(batch.clearLeases().addAllLeases(uncounted));
            response.getLimitsList().forEach(this::need);
            for (Target.Change change : changes) {
                Entry after = change.after();
                if (!response.getExemptFromAcls() && after != null && target.isProtected(after)) {
                    throw Importer.denied("the ACL of " + Report.printable(change.key())
                            + " would deny the copy to a caller without manage");
                }
            }
        });
    }

    /** Counts records that are not imported, but share the namespace's quota with the changes. */
    void addToQuota(long records, long bytes) {
        attempt(() -> {
            for (ImportLimit limit :
                    importer.check(importer.batch(List.of(), 0)).getLimitsList()) {
                if (limit.getName().startsWith("keys in the quota")) {
                    need(limit.toBuilder().setNeeded(records).build());
                } else if (limit.getName().startsWith("bytes in the quota")) {
                    need(limit.toBuilder().setNeeded(bytes).build());
                }
            }
        });
    }

    private void need(ImportLimit limit) {
        limits.merge(
                limit.getName(),
                limit,
                (sum, next) -> next.toBuilder()
                        .setNeeded(sum.getNeeded() + next.getNeeded())
                        .build());
    }

    /** Returns why Store would refuse the changes, or null. */
    @Nullable
    RuntimeException finish() {
        batches.flush();
        limits.values().forEach(limit -> attempt(() -> requireRoom(limit)));
        return refusal;
    }

    private static void requireRoom(ImportLimit limit) {
        long free = Math.max(0, limit.getFree());
        if (limit.getNeeded() > free) {
            throw new LocalFailure(
                    "QUOTA_EXCEEDED",
                    "the copy does not fit: it needs " + limit.getNeeded() + " " + limit.getName() + ", and " + free
                            + " are free",
                    "Nothing was changed. Raise the quota, or the heap or disk of all members, or copy less with --prefix.",
                    ExitCode.CONFLICT);
        }
    }
}
