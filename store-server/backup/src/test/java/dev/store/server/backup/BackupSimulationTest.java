package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.seeds.Cases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Injects random faults into a backup. After the leader's next check, all that is listed must restore to the recorded state. */
@Timeout(3_600)
@Tag("slow")
class BackupSimulationTest {

    @TempDir
    Path directory;

    @Test
    void everyListedMomentRestoresToTheRecordedState() {
        Cases.run(Integer.getInteger("simulation.runs", 3), this::simulate);
    }

    @Test
    @Tag("long")
    void everyListedMomentRestoresInManyRuns() {
        Cases.run(50, this::simulate);
    }

    private void simulate(Random random) throws IOException {
        Map<String, String> flags = Map.of(
                "backup.snapshot-interval",
                "1m",
                "backup.retention",
                Cases.oneOf(random, List.of("6m", "1d")),
                "backup.delete",
                "" + (random.nextInt(4) > 0));
        try (SimulatedBackup backup =
                new SimulatedBackup(directory, new FaultyTarget(), new SimulatedBackup.Time(), flags)) {
            Set<Long> misdated = new HashSet<>();
            backup.writeFor(2);
            for (int step = 0; step < 24; step++) {
                inject(backup, random, misdated);
                if (random.nextBoolean()) {
                    backup.write();
                }
                backup.run(1 + random.nextInt(3));
            }
            backup.target.hidden.clear();
            backup.awaitCheck();

            assertThat(backup.restore(backup.backups().findOwn(backup.history(), "", "store", Moment.parse("latest"))))
                    .isEqualTo(backup.log.state.revision());
            Set<Long> restored = new HashSet<>();
            for (Backups.Summary window : backup.backups().list()) {
                // No leader checks a history that it has left.
                if (window.history().equals(backup.history())) {
                    LongStream.rangeClosed(window.fromRevision(), window.toRevision())
                            .forEach(restored::add);
                    restoreAll(backup, window, random, misdated);
                }
            }
            if (flags.containsValue("1d") && backup.status().problems().isEmpty()) {
                assertThat(backup.status().report().getGapsCount() > 0)
                        .as("a gap is reported for %s", backup.backups().list())
                        .isEqualTo(restored.size() < backup.log.state.revision() - 1);
            }
        }
    }

    private static void restoreAll(SimulatedBackup backup, Backups.Summary window, Random random, Set<Long> misdated)
            throws IOException {
        for (long revision = window.fromRevision(); revision <= window.toRevision(); revision++) {
            assertThat(backup.restore(backup.backups().find(window.history(), Moment.ofRevision(revision))))
                    .isEqualTo(revision);
        }
        assertThat(window.toMs()).isLessThanOrEqualTo(backup.time.realMs);
        for (long timeMs : window.toMs() == 0
                ? List.<Long>of()
                : List.of(window.fromMs(), window.toMs(), random.nextLong(window.fromMs(), window.toMs() + 1))) {
            assertThat(timeMs).isGreaterThanOrEqualTo(backup.revisionsByTime.firstKey());
            long expected = backup.revisionsByTime.floorEntry(timeMs).getValue();
            try {
                assertThat(backup.restore(backup.backups().find(window.history(), SimulatedBackup.at(timeMs))))
                        .isEqualTo(expected);
            } catch (BackupException e) {
                assertThat(e).hasMessageContaining("clock was wrong");
                assertThat(misdated).as("writes with a wrong time").containsAnyOf(expected, expected + 1);
            }
        }
    }

    private static void inject(SimulatedBackup backup, Random random, Set<Long> misdated) throws IOException {
        FaultyTarget target = backup.target;
        String path = Cases.oneOf(random, target.paths(Cases.oneOf(random, List.of("changes.*", ".*"))));
        switch (random.nextInt(12)) {
            case 0 -> target.flipBit(path);
            case 1 ->
                target.objects.compute(path, (key, object) -> Arrays.copyOf(object, random.nextInt(object.length + 1)));
            case 2 -> target.objects.remove(path);
            case 3 -> target.hidden.add(path);
            case 4 -> target.unreadable.add(path);
            case 5 -> {
                long untilMs = backup.time.realMs + random.nextInt(20_000);
                target.failing = any -> {
                    backup.time.realMs += backup.time.realMs < untilMs ? random.nextInt(2_000) : 0;
                    return backup.time.realMs < untilMs && random.nextBoolean();
                };
            }
            case 6 -> {
                backup.time.errorMs =
                        Duration.ofDays(random.nextBoolean() ? 30 : -30).toMillis();
                misdated.add(backup.write());
                backup.run(2);
                backup.time.errorMs = 0;
            }
            case 7 -> backup.changeLeader();
            case 8 -> backup.log.purge();
            case 9 -> {
                target.corrupting = true;
                backup.writeFor(1);
                target.corrupting = false;
            }
            case 10 -> {
                NavigableMap<String, byte[]> mounted = target.objects;
                target.objects = new TreeMap<>();
                backup.writeFor(2);
                target.objects = mounted;
            }
            default -> {
                try (SimulatedBackup drill = backup.restoredCopy()) {
                    drill.writeFor(1);
                }
            }
        }
    }
}
