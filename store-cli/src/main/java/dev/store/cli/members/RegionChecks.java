package dev.store.cli.members;

import dev.store.api.error.StoreException;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.cli.regions.RegionText;
import java.util.function.Supplier;

/** The check {@code regions}, which only a cluster with links or failover policies gets. */
final class RegionChecks {

    private static final DoctorCheck CHECK = DoctorCheck.REGIONS;

    private RegionChecks() {}

    static void run(ClusterProbe cluster, Supplier<RegionStatusResponse> query, DoctorReport report) {
        if (cluster.probes().stream().noneMatch(probe -> probe.status().getUsesRegions())) {
            return;
        }
        try {
            add(query.get(), report);
        } catch (StoreException e) {
            report.unchecked(CHECK, String.valueOf(e.getMessage()), "See why `store region status` fails.");
        }
    }

    private static void add(RegionStatusResponse status, DoctorReport report) {
        for (RegionLink link : status.getLinksList()) {
            if (link.getCredential().isEmpty()) {
                report.warn(
                        CHECK,
                        "the link to " + link.getRegion() + " has no TLS",
                        "Run `store region add` with --credential.");
            }
        }
        for (RegionText.Copy copy : RegionText.copies(status)) {
            String line = copy.name() + ": " + copy.state() + ", age " + copy.age();
            if (copy.status().getState() == CopyStatus.State.STATE_FRESH) {
                report.checked(CHECK, line);
            } else {
                report.warn(CHECK, line, CHECK.advice());
            }
        }
        RegionText.notes(status).forEach(note -> report.warn(CHECK, note, CHECK.advice()));
        for (FailoverStatus service : status.getFailoversList()) {
            if (service.hasActive() && !service.getActive().getEvacuation()) {
                report.warn(
                        CHECK,
                        "service " + service.getService() + " of namespace " + service.getNamespace()
                                + " fails over to " + service.getActive().getTarget()
                                + (service.getActive().getReason().isEmpty()
                                        ? ""
                                        : ": " + service.getActive().getReason()),
                        "Find out why too few of its local instances are healthy.");
            }
        }
        report.checked(CHECK, "services with a failover policy: " + status.getFailoversCount());
    }
}
