package dev.store.cli.members;

import static dev.store.cli.members.DoctorCheck.BACKUPS;

import dev.store.api.v1.BackupReport;
import dev.store.api.v1.MemberRole;
import dev.store.cli.print.Text;
import java.time.Instant;
import java.util.List;

/** The check {@code backups} of {@code store doctor}. It passes only on what the members have recently read from the target. */
record BackupChecks(ClusterProbe cluster, DoctorReport report) {

    /** Three times the longest {@code backup.interval}. */
    private static final long RECENT_MILLIS = 180_000;

    /** The leader begins to reread the backup at least daily. */
    private static final long REREAD_MILLIS = 2 * 86_400_000;

    /** @param described the members that have sent their settings */
    void run(List<MemberProbe> described) {

        for (MemberProbe probe : described) {
            if (probe.isVoter() && probe.setting("backup.target").isEmpty()) {
                report.warn(
                        BACKUPS,
                        "backup.target is not set",
                        "Set it on all voters. This check cannot see a store-backup timer; if you rely on one, pass --skip backups.",
                        probe.name());
            } else if (probe.isVoter()) {
                voter(probe);
            }
        }
        if (cluster.probes().stream().noneMatch(probe -> probe.status().getRole() == MemberRole.MEMBER_ROLE_LEADER)) {
            report.unchecked(
                    BACKUPS,
                    "only the leader knows the age of the last backup",
                    "Run this again when a leader responds.");
        }
    }

    private void voter(MemberProbe probe) {
        BackupReport backup = probe.details().getBackup();
        boolean failing =
                probe.status().getProblemsList().stream().anyMatch(note -> DoctorCheck.ofNote(note) == BACKUPS);
        if (probe.details().hasBackup() && probe.status().getRole() == MemberRole.MEMBER_ROLE_LEADER) {
            leader(probe, backup);
        } else if (!failing && !probe.details().hasBackup()) {
            report.unchecked(
                    BACKUPS,
                    "the member's version does not check the backup",
                    "Run `store backup verify`, and this again after the upgrade.",
                    probe.name());
        } else if (!failing && !isWithin(probe, backup.getTargetCheckedMs(), RECENT_MILLIS)) {
            report.unchecked(
                    BACKUPS,
                    "the member has not compared its target and keys with the leader's",
                    "Run this again when the leader saves backups.",
                    probe.name());
        } else if (!failing) {
            checked(probe, "reached the leader's target with the same keys", backup.getTargetCheckedMs());
        }
    }

    private void leader(MemberProbe probe, BackupReport backup) {
        backup.getGapsList()
                .forEach(gap -> report.warn(
                        BACKUPS,
                        gap,
                        "Find the cause in the leader's log, and then run `store backup now --accept-gaps`.",
                        probe.name()));
        backup.getRunningHistoriesList()
                .forEach(other -> report.warn(
                        BACKUPS,
                        other + " also saves to this target, so a restore needs --from",
                        "Stop that cluster, or give it another backup.target. Restore copies with --drill.",
                        probe.name()));
        if (!backup.getLastDamage().isEmpty()) {
            report.checked(BACKUPS, probe.name() + ": found damage: " + backup.getLastDamage());
        }
        if (!isWithin(probe, backup.getRestorableMs(), RECENT_MILLIS)) {
            report.warn(
                    BACKUPS,
                    "the backup has no recent moment",
                    "See `store status`, or run `store backup now`.",
                    probe.name());
            return;
        }
        checked(probe, "saved and read back revision " + backup.getRestorableRevision(), backup.getRestorableMs());
        if (!isWithin(probe, backup.getLatestCheckedMs(), REREAD_MILLIS)) {
            report.unchecked(
                    BACKUPS,
                    "the leader is still rereading the latest snapshot and changes",
                    "Run this again later, or run `store backup verify`.",
                    probe.name());
        } else if (backup.getAllCheckedMs() < backup.getLatestCheckedMs()) {
            checked(probe, "reread the objects of the latest moment", backup.getLatestCheckedMs());
        }
        if (backup.getAllCheckedMs() > 0 && !isWithin(probe, backup.getAllCheckedMs(), REREAD_MILLIS)) {
            report.warn(
                    BACKUPS,
                    "the leader has not finished rereading the backup for two days, and deletes nothing until then",
                    "Use a faster target, or keep fewer snapshots.",
                    probe.name());
        } else if (backup.getAllCheckedMs() > 0) {
            checked(
                    probe,
                    "reread all " + backup.getCheckedObjects() + " objects (" + Text.bytes(backup.getCheckedBytes())
                            + ")",
                    backup.getAllCheckedMs());
        }
    }

    private static boolean isWithin(MemberProbe probe, long timeMs, long millis) {
        return timeMs > 0 && Math.abs(probe.details().getNowMs() - timeMs) <= millis;
    }

    private void checked(MemberProbe probe, String what, long timeMs) {
        report.checked(BACKUPS, probe.name() + ": " + what + " at " + Instant.ofEpochSecond(timeMs / 1_000));
    }
}
