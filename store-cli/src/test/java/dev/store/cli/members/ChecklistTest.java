package dev.store.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.BackupReport;
import dev.store.api.v1.DiagnoseResponse;
import dev.store.api.v1.FeatureLevelStatus;
import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.ReferenceReport;
import dev.store.api.v1.StatusResponse;
import dev.store.api.v1.TlsFigures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the findings of {@code store doctor} on a healthy cluster in which each test changes the member n1. */
class ChecklistTest {
    private final StatusResponse.Builder status = healthyStatus();
    private final DiagnoseResponse.Builder details = healthyDetails();
    private final List<DoctorCheck> skipped = new ArrayList<>();
    private final DoctorReport report = new DoctorReport(skipped);

    private static StatusResponse.Builder healthyStatus() {
        return StatusResponse.newBuilder()
                .setName("n1")
                .setLeader("n2")
                .setFeatureLevel(FeatureLevelStatus.getDefaultInstance())
                .setTls(TlsFigures.newBuilder().setMode("require"));
    }

    private static DiagnoseResponse.Builder healthyDetails() {
        return DiagnoseResponse.newBuilder()
                .putSettings("backup.target", "/backups")
                .putSettings("raft.listen", "host:1")
                .addAllSyncCounts(List.of(0L, 0L, 0L, 0L, 99L, 1L))
                .setMaxHeapBytes(1L << 30)
                .setMachineMemoryBytes(2L << 30)
                .setAccessMode(AccessMode.ACCESS_MODE_ENFORCE)
                .setBackup(BackupReport.newBuilder()
                        .setTargetCheckedMs(1)
                        .setRestorableMs(1)
                        .setLatestCheckedMs(1))
                .setStoredDataChecked(true);
    }

    private ClusterProbe cluster() {
        return cluster(new MemberProbe("n1", status.build(), details.build(), null, 0, 0));
    }

    private static ClusterProbe cluster(MemberProbe first) {
        List<MemberProbe> probes = List.of(
                first,
                new MemberProbe(
                        "n2",
                        healthyStatus().setRole(MemberRole.MEMBER_ROLE_LEADER).build(),
                        healthyDetails().build(),
                        null,
                        0,
                        0),
                new MemberProbe("n3", healthyStatus().build(), healthyDetails().build(), null, 0, 0));
        return new ClusterProbe(
                probes.stream()
                        .map(probe -> Member.newBuilder()
                                .setName(probe.name())
                                .setRaftEndpoint(probe.name() + ":1")
                                .setReachable(true)
                                .build())
                        .toList(),
                probes);
    }

    private String check() {
        new Checklist(cluster(), report).run();
        return String.join("\n", report.lines());
    }

    @Test
    void aHealthyClusterPassesWithItsOwnAddressesAndASkippedCheck() {
        details.putSettings("raft.listen", "other:1");
        status.clearTls();
        skipped.add(DoctorCheck.CERTIFICATES);

        assertThat(check()).contains("certificates: skipped");
        assertThat(report.passed()).isTrue();
    }

    @Test
    void aMemberThatDoesNotReportItsSettingsDoesNotPass() {
        StoreException failure = new StoreException(ErrorCode.UNREACHABLE, "Diagnose");

        new Checklist(
                        cluster(new MemberProbe(
                                "n1", status.build(), DiagnoseResponse.getDefaultInstance(), failure, 0, 0)),
                        report)
                .run();

        assertThat(String.join("\n", report.lines())).contains("no response", "settings: unchecked");
        assertThat(report.passed()).isFalse();
    }

    @Test
    void eachDeviationIsFound() {
        details.setSyncCounts(5, 2)
                .setNowMs(-5_000)
                .putSettings("backup.target", "")
                .setMaxHeapBytes(1L << 29)
                .setMachineMemoryBytes(1L << 30)
                .setAccessMode(AccessMode.ACCESS_MODE_OBSERVE);
        status.clearTls()
                .setVersion("9")
                .getFeatureLevelBuilder()
                .setCurrent(10)
                .setHold(6);

        assertThat(check())
                .contains(
                        "n1: 2 of 101 syncs",
                        "n1: the clock is 5 s behind",
                        "n1: backup.target is not set",
                        "backup.target differs: (empty) on n1; /backups on n2, n3",
                        "n1: the heap is",
                        "n1: the machine or container has",
                        "not enforced",
                        "without TLS",
                        "the version differs",
                        "allows no rollback");
        assertThat(report.passed()).isFalse();
    }

    @Test
    void aBackupIsOkOnlyWithRecentChecks() {
        assertThat(check()).contains("backups: ok\n  n1: reached the leader's target with the same keys at 1970");
        details.setNowMs(200_000);
        assertThat(check()).contains("backups: unchecked", "has not compared");
        status.setRole(MemberRole.MEMBER_ROLE_LEADER);
        details.getBackupBuilder().addGaps("revisions 1 to 2");
        assertThat(check()).contains("backups: warning", "n1: revisions 1 to 2", "no recent moment");
        details.getBackupBuilder().setRestorableMs(200_000).clearLatestCheckedMs();
        assertThat(check()).contains("still rereading");
    }

    @Test
    void instanceCasWithoutRevocationListsAreReported() {
        details.putSettings("tls.revocations", "/ca.crl").putSettings("tls.proxy-certificates", "/proxies");
        details.putSettings("tls.instance-ca", "store");
        assertThat(check()).doesNotContain("do not apply tls.revocations");
        details.putSettings("tls.instance-ca", "system");
        assertThat(check()).contains("certificates: ok\n  n1: proxies do not apply tls.revocations");
        details.putSettings("tls.instance-ca", "/ca.pem");
        assertThat(check()).contains("certificates: warning\n  n1: proxies do not apply tls.revocations");
    }

    @Test
    void aWithdrawnConsentHasItsOwnAdvice() {
        status.addProblems("edge would be refused now: needs edge in consent.from of store.traffic/ledger");

        assertThat(check()).contains("has stopped the routes").doesNotContain("To stop its routes");
    }

    @Test
    void anUnusedEndpointIsLeftOutButAMemberThatIsDownIsNot() {
        MemberProbe down = new MemberProbe(
                "n1",
                StatusResponse.getDefaultInstance(),
                DiagnoseResponse.getDefaultInstance(),
                new StoreException(ErrorCode.UNREACHABLE, "refused"),
                0,
                0);
        List<MemberProbe> probes = List.of(down, down.named("127.0.0.1:7410"));

        assertThat(new ClusterProbe(cluster().members(), probes)
                        .withoutUnusedEndpoints()
                        .probes())
                .containsExactly(down);
        assertThat(new ClusterProbe(List.of(), probes).withoutUnusedEndpoints().probes())
                .isEqualTo(probes);
    }

    @Test
    void anIdleDiskIsNotOk() {
        details.clearSyncCounts();

        assertThat(check()).contains("disk: unchecked");
        assertThat(report.passed()).isFalse();
    }

    @Test
    void notesAreFiledUnderTheirChecksAsText() {
        status.addProblems("backup: too old").addProblems("unheard of\033[2J");

        assertThat(check())
                .contains("backups: warning\n  n1: backup: too old", "health: warning\n  n1: unheard of?[2J");
    }

    @Test
    void brokenUnreviewedAndUncheckedReferencesAreFindings(@TempDir Path directory) throws IOException {
        details.setReferences(ReferenceReport.newBuilder()
                .addBroken("namespace a: pay/app cannot be resolved: MARK")
                .addUnreviewed("namespace a: pay/app has a placeholder into group shared")
                .setIncomplete(true));

        assertThat(check()).contains("stored-data: ", "resolved: MARK", "approval require", "were not checked");

        DiagnosticsBundle.write(directory.resolve("bundle"), cluster(), report);
        assertThat(directory.resolve("bundle")).content().contains("pay/app").doesNotContain("MARK");
    }

    @Test
    void aBundleDropsWhatNotesQuote(@TempDir Path directory) throws IOException {
        status.addProblems("traffic/shop would be refused now: host MARK")
                .addProblems("backup: cannot reach https://a:MARK MARK@host:\nMARK");
        assertThat(check()).contains("stored-data: warning", "MARK");

        DiagnosticsBundle.write(directory.resolve("bundle"), cluster(), report);

        assertThat(directory.resolve("bundle"))
                .content()
                .contains("traffic/shop")
                .doesNotContain("MARK");
    }
}
