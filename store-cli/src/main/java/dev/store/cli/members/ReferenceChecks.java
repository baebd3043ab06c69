package dev.store.cli.members;

import static dev.store.cli.members.DoctorCheck.STORED_DATA;

import dev.store.api.v1.ReferenceReport;
import java.util.Comparator;

/** The part of the check {@code stored-data} that lists broken and unreviewed references between configuration entries. */
final class ReferenceChecks {
    private ReferenceChecks() {}

    /** All members have the same data, so the most complete and most recent report is enough. */
    static void run(ClusterProbe cluster, DoctorReport report) {
        cluster.probes().stream()
                .filter(probe -> probe.error() == null)
                .max(Comparator.comparing((MemberProbe probe) -> probe.details().hasReferences())
                        .thenComparing(probe -> !probe.details().getReferences().getIncomplete())
                        .thenComparingLong(probe -> probe.details().getHeader().getRevision()))
                .ifPresent(probe -> add(probe.details().getReferences(), report));
    }

    private static void add(ReferenceReport references, DoctorReport report) {
        for (String broken : references.getBrokenList()) {
            report.warn(STORED_DATA, broken, "Publish the missing entry or key, or correct the reference.");
        }
        for (String unreviewed : references.getUnreviewedList()) {
            report.warn(
                    STORED_DATA,
                    unreviewed,
                    "Run `store config approval require GROUP` with `manage` on the whole namespace.");
        }
        if (references.getUnlisted() > 0) {
            report.warn(
                    STORED_DATA,
                    references.getUnlisted() + " more references are broken or unreviewed",
                    "Correct the listed ones, and run this again.");
        }
        if (references.getIncomplete()) {
            report.unchecked(
                    STORED_DATA,
                    "the references of some configuration entries were not checked",
                    "Run this again with `read` on the configuration of all namespaces.");
        }
    }
}
