package dev.store.cli.migration;

import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.migration.Tally.Finding;
import picocli.CommandLine.Option;

/** The flags with which the operator accepts a loss. Each covers one kind, and none implies another. */
final class Consents {
    @Option(
            names = "--allow-incomplete",
            description = "Continue without the persistent data that cannot be copied, such as oversized values.")
    boolean incomplete;

    @Option(
            names = "--allow-lost-leases",
            description = "For etcd: continue without the keys whose leases exceed Store's limits.")
    boolean lostLeases;

    @Option(names = "--allow-deletions", description = "Continue if that deletes most of the copy.")
    boolean deletions;

    @Option(
            names = "--allow-other-source",
            description =
                    "Continue from another cluster, or from one that was rebuilt or restored. Versions can then go back.")
    boolean otherSource;

    /** Whether all that a comparison has left out is accepted. */
    boolean cover(Tally tally) {
        return (incomplete || tally.withCatalog(part -> part.count(Finding.OMITTED)) == 0)
                && (lostLeases || tally.count(Finding.LOST_LEASE) == 0);
    }

    void require(Tally tally) {
        tally.examples(Finding.OMITTED).forEach(this::requireIncomplete);
        tally.examples(Finding.LOST_LEASE).forEach(this::requireLostLeases);
    }

    void requireIncomplete(String example) {
        requireFlag(incomplete, "--allow-incomplete", example);
    }

    void requireLostLeases(String example) {
        requireFlag(lostLeases, "--allow-lost-leases", example);
    }

    private static void requireFlag(boolean given, String flag, String example) {
        if (!given) {
            throw new LocalFailure(
                    "MIGRATION_INCOMPLETE",
                    "cannot copy " + example,
                    "Remove the cause, or pass " + flag + " to continue without such data.",
                    ExitCode.CONFLICT);
        }
    }
}
