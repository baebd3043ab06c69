package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the leader and a restore respond to single faults. */
@SuppressWarnings("NullAway.Init") // each test calls start
class ArchiverTest {

    @TempDir
    Path directory;

    private final FaultyTarget target = new FaultyTarget();
    private final SimulatedBackup.Time time = new SimulatedBackup.Time();

    @AutoClose
    private SimulatedBackup backup;

    /** Leaves a snapshot of revision 1, and one object each for the revisions 2 to 4. */
    private void start(Map<String, String> flags) throws IOException {
        backup = new SimulatedBackup(directory, target, time, flags);
        backup.run(1);
        backup.writeFor(3);
    }

    private String last(String name) {
        return target.paths(name).stream().reduce((older, newer) -> newer).orElseThrow();
    }

    private List<String> windows() throws IOException {
        return backup.backups().list().stream()
                .map(window -> window.fromRevision() + "-" + window.toRevision())
                .toList();
    }

    private List<String> verifiedWindows() throws IOException {
        List<String> windows = new ArrayList<>();
        var _ = backup.backups()
                .verify(
                        "store",
                        Moment.parse("latest"),
                        result -> result.windows()
                                .forEach(window -> windows.add(window.fromRevision() + "-" + window.toRevision())));
        return windows;
    }

    private List<String> verify() throws IOException {
        List<String> problems = new ArrayList<>();
        var _ = backup.backups().verify("store", Moment.parse("latest"), result -> problems.addAll(result.problems()));
        return problems;
    }

    @Test
    void damagedChangesAreSavedAgainFromTheLogAndGetANewSnapshot() throws IOException {
        start(Map.of());
        target.flipBit(last("changes-2-2-.*"));
        assertThat(verify()).anyMatch(problem -> problem.contains("checksum"));

        backup.awaitCheck();

        assertThat(backup.status().report().getLastDamage()).contains("changes-2-2-");
        assertThat(target.paths("snapshot.*")).hasSize(2);
        assertThat(backup.restore("3")).isEqualTo(3);
        assertThat(verify()).isEmpty();
        assertThat(backup.status().problems()).isEmpty();
    }

    @Test
    void aGapIsReportedByEveryLeaderUntilItIsAccepted() throws IOException {
        start(Map.of());
        backup.log.purge();
        target.objects.remove(last("changes-2-2-.*"));
        backup.awaitCheck();
        backup.changeLeader();
        backup.run(1);

        assertThat(windows()).containsExactly("1-2", "4-4");
        assertThat(backup.status().report().getGapsList())
                .containsExactly("revisions 3 to 3 cannot be restored")
                .isEqualTo(verify());
        assertThat(backup.archiver.saveNow(true).getGapsList()).isEmpty();
        assertThat(verify()).isEmpty();
        target.objects.remove(last("changes-1-1-.*"));
        assertThat(verify()).containsExactly("revisions 2 to 3 cannot be restored");
    }

    @Test
    void aWrongClockDeletesNothingAndExtendsNoWindow() throws IOException {
        start(Map.of("backup.snapshot-interval", "8s", "backup.keep-snapshots", "1"));
        Backups.Summary before = backup.backups().list().get(0);
        for (int days : List.of(30, -30)) {
            time.errorMs = Duration.ofDays(days).toMillis();
            backup.changeLeader();
            backup.writeFor(4);
            time.errorMs = 0;

            assertThat(backup.backups().list())
                    .singleElement()
                    .returns(before.fromMs(), Backups.Summary::fromMs)
                    .returns(before.toMs(), Backups.Summary::toMs);
        }
        backup.run(1);
        long first = backup.write();
        long betweenMs = time.realMs + 1;
        backup.writeFor(1);

        assertThat(target.deletions).allMatch(path -> path.contains(Catalog.PARTIAL));
        assertThat(backup.restore(backup.backups().find("store", SimulatedBackup.at(betweenMs))))
                .isEqualTo(first);
    }

    @Test
    void theAgeOfACheckOutlastsAJumpOfTheClock() throws IOException {
        time.errorMs = Duration.ofDays(30).toMillis();
        start(Map.of());
        backup.awaitCheck();
        long allAgeMs = time.millis() - backup.status().report().getAllCheckedMs();
        long latestAgeMs = time.millis() - backup.status().report().getLatestCheckedMs();

        for (int days : List.of(0, -30, 30)) {
            time.errorMs = Duration.ofDays(days).toMillis();
            assertThat(backup.status().report().getAllCheckedMs()).isEqualTo(time.millis() - allAgeMs);
            assertThat(backup.status().report().getLatestCheckedMs()).isEqualTo(time.millis() - latestAgeMs);
        }
    }

    @Test
    void retentionKeepsTheLastIntactSnapshot() throws IOException {
        start(Map.of("backup.retention", "1m", "backup.keep-snapshots", "1"));
        backup.archiver.saveNow(false);
        target.flipBit(last("part.*"));
        Set<String> stored = Set.copyOf(target.objects.keySet());
        target.failing = path -> path.contains("/part-") && !stored.contains(path);
        backup.awaitCheck();

        assertThat(backup.status().problems()).anyMatch(problem -> problem.contains("cannot save a snapshot"));
        assertThat(backup.restore("1")).isEqualTo(1);

        target.failing = path -> false;
        backup.run(80);
        assertThat(windows()).containsExactly("4-4");
        assertThat(target.paths("snapshot.*")).hasSize(1);
        assertThat(backup.status().problems()).isEmpty();
        assertThat(verify()).isEmpty();
    }

    @Test
    void aKeptSnapshotOutlastsAReadErrorAndDeletionsOutlastAFailure() throws IOException {
        start(Map.of("backup.retention", "10s"));
        target.unreadable.add(last("part.*"));
        backup.archiver.saveNow(false);
        String expired = last("changes-2-2-.*");
        AtomicInteger failures = new AtomicInteger(3);
        target.failing = path ->
                path.equals(expired) && target.paths("changes-1-1-.*").isEmpty() && failures.getAndDecrement() > 0;
        backup.awaitCheck();
        target.unreadable.clear();
        backup.awaitCheck();

        assertThat(failures).hasNegativeValue();
        assertThat(windows()).containsExactly("1-1", "4-4");
        assertThat(backup.status().problems()).isEmpty();
    }

    @Test
    void aGapIsFoundWithoutALedger() throws IOException {
        start(Map.of());
        backup.archiver.saveNow(false);
        target.flipBit(last("ledger.*"));
        assertThat(verify()).singleElement().asString().contains("ledger-");
        target.paths("(ledger|changes-2-2)-.*").forEach(target.objects::remove);

        assertThat(verify()).containsExactly("revisions 3 to 3 cannot be restored");
    }

    @Test
    void withoutDeletionsNoObjectIsDeletedOrReplaced() throws IOException {
        start(Map.of(
                "backup.retention",
                "10s",
                "backup.snapshot-interval",
                "12s",
                "backup.keep-snapshots",
                "1",
                "backup.delete",
                "false"));
        target.flipBit(last("changes-3-3-.*"));
        backup.writeFor(12);

        assertThat(target.deletions).isEmpty();
        assertThat(target.puts).doesNotHaveDuplicates();
        assertThat(verifiedWindows()).containsExactly("1-16");
    }

    @Test
    void expiredObjectsThatStayAreNotListedAndFailNoDrill() throws IOException {
        start(Map.of(
                "backup.retention",
                "10s",
                "backup.snapshot-interval",
                "12s",
                "backup.keep-snapshots",
                "1",
                "backup.delete",
                "false"));
        backup.writeFor(12);
        target.flipBit(last("changes-2-2-.*"));
        backup.awaitCheck();

        assertThat(windows()).containsExactly("16-16");
        assertThat(verify()).isEmpty();
        assertThat(backup.warnings).anyMatch(warning -> warning.matches("an expired object: .*changes-2-2-.*"));
        assertThat(backup.restore("2")).isEqualTo(2);
        target.flipBit(last("part-15-.*"));
        assertThat(verify()).anyMatch(problem -> problem.contains("checksum"));
    }

    @Test
    void anUnmountedTargetIsReportedAndLosesNothing() throws IOException {
        start(Map.of());
        NavigableMap<String, byte[]> mounted = target.objects;
        target.objects = new TreeMap<>();
        backup.writeFor(3);
        assertThat(backup.status().problems()).singleElement().asString().contains("vanished");

        target.objects = mounted;
        backup.writeFor(2);
        assertThat(windows()).containsExactly("1-9");
        assertThat(backup.status().problems()).isEmpty();
    }

    @Test
    void aDirectoryThatIsNotSharedOffersNoLatestMoment() throws IOException {
        start(Map.of());
        NavigableMap<String, byte[]> formerLeaders = new TreeMap<>(target.objects);
        backup.writeFor(1);
        target.objects = formerLeaders;
        backup.run(0);

        assertThatThrownBy(() -> backup.restore("latest")).hasMessageContaining("newest changes cannot be restored");
    }

    @Test
    void anUnreadableSnapshotIsNamedSkippedAndReplaced() throws IOException {
        start(Map.of());
        backup.archiver.saveNow(false);
        String manifest = last("snapshot.*");
        target.unreadable.add(manifest);

        assertThat(backup.restore("latest")).isEqualTo(4);
        assertThat(backup.warnings).singleElement().asString().contains(manifest, "500");
        backup.awaitCheck();
        assertThat(target.paths("snapshot.*")).hasSize(3);
    }

    @Test
    void transfersContinueAtTheSamePartAfterAMinuteOfErrors() throws IOException {
        start(Map.of());
        long[] untilMs = {time.realMs + 70_000};
        target.failing = path -> path.matches(".*/part-3-.*-1") && time.realMs < untilMs[0];

        assertThat(backup.archiver.saveNow(false).getRevision()).isEqualTo(4);
        assertThat(target.paths("part-3-.*-0")).hasSize(1);
        assertThat(backup.status().problems()).isEmpty();
        untilMs[0] = time.realMs + 70_000;
        assertThat(backup.restore("latest")).isEqualTo(4);
        assertThat(backup.warnings).isEmpty();
    }

    @Test
    void aDrillIsNeverChosenForTheTimeOfACrash() throws IOException {
        start(Map.of());
        Moment beforeDrill = SimulatedBackup.at(time.realMs - 1_000);
        try (SimulatedBackup drill = backup.restoredCopy()) {
            drill.run(1);
            backup.writeFor(1);
            Moment crash = SimulatedBackup.at(time.realMs + 1_000);
            drill.writeFor(1);
            Backups backups = backup.backups();

            assertThatThrownBy(() -> backups.find("store", crash))
                    .hasMessageContainingAll("several histories", drill.history(), "parent: " + backup.history());
            assertThatThrownBy(() -> backups.findOwn(backup.history(), "", "store", crash))
                    .hasMessageContaining("does not cover");
            assertThatThrownBy(() -> backups.findOwn("store/new-" + "2".repeat(32), "", "store", beforeDrill))
                    .hasMessageContaining("another cluster");
            assertThat(backup.restore(backups.find("store", beforeDrill))).isEqualTo(4);
            assertThat(backup.restore(backups.findOwn(drill.history(), "", "store", beforeDrill)))
                    .isEqualTo(4);
            assertThat(backup.restore(backups.findOwn(backup.history(), "", "store", Moment.parse("latest"))))
                    .isEqualTo(5);
            backup.run(3);
            assertThat(backup.status().report().getRunningHistoriesList()).containsExactly(drill.history());
        }
    }

    @Test
    void aClusterWhoseUploadsHaveStoppedIsStillACandidate() throws IOException {
        start(Map.of());
        try (SimulatedBackup drill = backup.restoredCopy()) {
            drill.writeFor(3);

            assertThatThrownBy(() -> backup.backups().find("store", SimulatedBackup.at(time.realMs - 1_000)))
                    .hasMessageContaining("several histories");
        }
    }

    @Test
    void thePartsOfALostSnapshotShowThatTheEndIsMissing() throws IOException {
        start(Map.of());
        backup.archiver.saveNow(false);
        target.paths("(changes|snapshot)-[34]-.*").forEach(target.objects::remove);

        assertThatThrownBy(() -> backup.restore("latest")).hasMessageContaining("entries 3 to 3 are missing");
    }

    @Test
    void aBackupThatHasLostItsEndNamesTheEndThatIsLeft() throws IOException {
        start(Map.of());
        long lostMs = backup.backups().list().get(0).toMs();
        target.objects.remove(last("changes-3-3-.*"));

        for (String moment : List.of("latest", "2")) {
            Replay replay = backup.backups().verify("store", Moment.parse(moment), result -> {});
            assertThat(replay.endRevision()).isEqualTo(3);
            assertThat(replay.endMs()).isPositive().isLessThan(lostMs);
        }
    }

    @Test
    void aClusterOnOldDisksBeginsANewHistoryAndLeavesTheNewerWrites() throws IOException {
        start(Map.of());
        try (SimulatedBackup old = new SimulatedBackup(
                directory, target, time, Map.of("backup.retention", "4s", "backup.keep-snapshots", "1"))) {
            IntStream.range(0, 9).forEach(i -> old.write());
            old.log.purge();
            old.run(1);
            assertThat(old.status().problems())
                    .singleElement()
                    .asString()
                    .contains("may have writes that this cluster lacks");
            old.changeLeader();
            old.awaitCheck();

            assertThat(old.history()).isEqualTo(backup.history() + ".2");
            assertThat(windows()).containsExactly("1-4", "10-10");
            assertThatThrownBy(() -> old.backups().findOwn(old.history(), "", "store", Moment.ofRevision(2)))
                    .hasMessageContainingAll("does not cover", "pass --from " + backup.history() + ".", "a time");
            assertThat(backup.restore(old.backups().find(backup.history(), Moment.ofRevision(2))))
                    .isEqualTo(2);
            assertThatThrownBy(() -> backup.restore("4")).hasMessageContaining("several histories");
            assertThat(backup.restore(backup.backups().find(backup.history(), Moment.parse("latest"))))
                    .isEqualTo(4);
        }
    }
}
