package dev.store.jepsen.series;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.report.Failover;
import dev.store.jepsen.report.JsonFile;
import dev.store.jepsen.report.RunRecord;
import dev.store.jepsen.report.RunStatistics;
import dev.store.jepsen.report.SummaryTest;
import dev.store.jepsen.run.BackgroundLoad;
import dev.store.jepsen.run.RunSpec;
import dev.store.jepsen.run.WorkloadKind;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a matrix or campaign is saved and resumed. */
class SeriesTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final List<RunSpec> done = new ArrayList<>();
    private String build = "b1";
    private boolean renew;
    private int clusters;
    private final RunSpec cell = new RunSpec(WorkloadKind.SET, FaultGroup.KILL, 15, 3, 7);

    @TempDir
    Path folder;

    @Test
    void whatIsValidIsKeptAsItWas() {
        RunRecord first = series(RunRecord.VALID).take(cell);
        Series second = series(RunRecord.INVALID);

        assertThat(second.take(cell)).isEqualTo(first);
        assertThat(second.finish()).isZero();
        assertThat(done).hasSize(1);
        assertThat(folder.resolve("index.html")).content().contains("set under kill");
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("1 histories", "0 violations");
    }

    @Test
    void aViolationIsNeverRunAway() {
        series(RunRecord.VIOLATION).take(cell);
        Series second = series(RunRecord.VALID);
        second.take(cell);

        assertThat(done).hasSize(1);
        assertThat(second.finish()).isEqualTo(1);
        assertThat(second.summary().violations()).isEqualTo(1);
    }

    @Test
    void whatShowedNothingIsDoneAgainAndItsEvidenceStays() {
        series(RunRecord.INVALID).take(cell);
        series(RunRecord.INVALID).take(cell);
        Series third = series(RunRecord.VALID);
        third.take(cell);

        assertThat(done).hasSize(3);
        assertThat(folder.resolve(cell.name() + ".invalid-1").resolve(RunRecord.FILE))
                .exists();
        assertThat(folder.resolve(cell.name() + ".invalid-2").resolve(RunRecord.FILE))
                .exists();
        assertThat(third.summary().repeated()).isEqualTo(2);
        assertThat(third.finish()).isZero();
    }

    @Test
    void whatAnEarlierBuildDidIsDoneAgainOnlyIfAsked() {
        series(RunRecord.VIOLATION).take(cell);
        build = "b2";
        series(RunRecord.VALID).take(cell);
        assertThat(done).hasSize(1);

        renew = true;
        Series renewed = series(RunRecord.VALID);
        renewed.take(cell);
        series(RunRecord.VALID).take(cell);

        assertThat(done).hasSize(2);
        assertThat(folder.resolve(cell.name() + ".earlier-1").resolve(RunRecord.FILE))
                .exists();
        assertThat(renewed.summary().builds()).isEqualTo(Map.of("b2", 1L));
        assertThat(renewed.finish()).isZero();
    }

    @Test
    void aMatrixThatHasNoTimeLeftGoesOnAnotherTime() {
        RunSpec second = new RunSpec(WorkloadKind.BANK, FaultGroup.KILL, 15, 3, 7);
        series(RunRecord.VALID).take(second);
        Matrix matrix = new Matrix(
                List.of(List.of(cell), List.of(second)), new PrintStream(printed, true, StandardCharsets.UTF_8));

        Series stopped = series(RunRecord.VALID);
        assertThat(matrix.run(stopped, Duration.ZERO)).isEqualTo(1);
        assertThat(stopped.summary().histories()).isEqualTo(1);
        assertThat(matrix.run(series(RunRecord.VALID), Duration.ofDays(1))).isZero();
        assertThat(done).containsExactly(second, cell);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("1 of 2");
    }

    @Test
    void workloadsOfOneFaultCanShareAClusterAndWhatShowedNothingGetsOneForItself() {
        RunSpec second = new RunSpec(WorkloadKind.BANK, FaultGroup.KILL, 15, 3, 7);
        RunSpec other = new RunSpec(WorkloadKind.BANK, FaultGroup.PAUSE, 15, 3, 7);
        List<List<RunSpec>> groups =
                new MatrixPlan("full", ".*", 15, 3, 7, true, List.of(cell, other, second), true).groups();
        assertThat(groups).containsExactly(List.of(cell, second), List.of(other));
        Matrix matrix = new Matrix(groups, new PrintStream(printed, true, StandardCharsets.UTF_8));

        assertThat(matrix.run(series(RunRecord.INVALID), Duration.ofDays(1))).isZero();
        assertThat(clusters).isEqualTo(2);
        assertThat(matrix.run(series(RunRecord.VALID), Duration.ofDays(1))).isZero();
        assertThat(clusters).isEqualTo(5);
        assertThat(matrix.run(series(RunRecord.VALID), Duration.ZERO)).isZero();
        assertThat(clusters).isEqualTo(5);
    }

    @Test
    void aRunThatWasStoppedIsDoneAgain() throws Exception {
        Path place = folder.resolve(cell.name());
        Files.createDirectories(place);
        Files.writeString(place.resolve("history.edn"), "");
        Series series = series(RunRecord.VALID);
        series.take(cell);

        assertThat(done).hasSize(1);
        assertThat(folder.resolve(cell.name() + ".stopped-1").resolve("history.edn"))
                .exists();
        assertThat(series.summary().repeated()).isZero();
    }

    @Test
    void aRunOfAnotherLengthIsNotTakenForIt() {
        series(RunRecord.VALID).take(cell);

        assertThatThrownBy(() -> series(RunRecord.VALID).take(new RunSpec(WorkloadKind.SET, FaultGroup.KILL, 20, 3, 7)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--time 15")
                .hasMessageContaining("--time 20");
    }

    @Test
    void aCampaignEndsWhenEnoughHasBittenAndGoesOnWhereItWasStopped() {
        CampaignPlan plan =
                new CampaignPlan(WorkloadKind.SET, FaultGroup.KILL_LEADER, 5, 60, 3, 7, false, BackgroundLoad.NONE, false);
        Campaign stopped = new Campaign(plan);
        assertThat(stopped.run(series(RunRecord.VALID))).isTrue();
        // Two faults take effect in each round, so three rounds are needed.
        assertThat(done).extracting(RunSpec::seed).containsExactly(7L, 8L, 9L);
        assertThat(stopped.bites()).isEqualTo(6);

        assertThat(new Campaign(plan).run(series(RunRecord.INVALID))).isTrue();
        assertThat(done).hasSize(3);
    }

    @Test
    void aCampaignInWhichNothingBitesEnds() {
        CampaignPlan plan =
                new CampaignPlan(WorkloadKind.SET, FaultGroup.KILL_LEADER, 5, 60, 3, 7, false, BackgroundLoad.NONE, false);
        Campaign campaign = new Campaign(plan);

        assertThat(campaign.run(series(RunRecord.INVALID))).isFalse();
        assertThat(campaign.bites()).isZero();
        assertThat(done).hasSize(3);
    }

    @Test
    void plansAreReadAsTheyWereWritten() {
        MatrixPlan matrix = new MatrixPlan("quick", ".*", 15, 3, 7, true, List.of(cell), false);
        CampaignPlan campaign =
                new CampaignPlan(WorkloadKind.SET, FaultGroup.POWER_ALL, 30, 60, 5, 7, false, new BackgroundLoad(9, 99, 3), true);
        matrix.keep(folder);
        campaign.keep(folder);

        assertThat(MatrixPlan.of(folder)).isEqualTo(matrix);
        assertThat(CampaignPlan.of(folder)).isEqualTo(campaign);
    }

    @Test
    void planThatWasWrittenBeforeThereWereSizesHasNone() throws Exception {
        new MatrixPlan("quick", ".*", 15, 3, 7, true, List.of(cell), false).keep(folder);
        Path file = folder.resolve(MatrixPlan.FILE);
        String now = Files.readString(file);
        String old = now.replaceAll("(?s),\\s*\"size\"\\s*:\\s*\\{[^}]*}", "");
        assertThat(old).isNotEqualTo(now).doesNotContain("size");
        Files.writeString(file, old);

        assertThat(MatrixPlan.of(folder).cells()).containsExactly(cell);
    }

    @Test
    void whatIsNoPlanIsRefused() throws Exception {
        assertThatThrownBy(() -> MatrixPlan.of(folder))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("matrix.json");
        Files.writeString(folder.resolve(MatrixPlan.FILE), "{}");
        assertThatThrownBy(() -> MatrixPlan.of(folder)).isInstanceOf(IllegalArgumentException.class);
        Plans.same("--seed", null, 7L);
        Plans.same("--seed", 7L, 7L);
        assertThatThrownBy(() -> Plans.same("--seed", 8L, 7L))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--seed: 8 (expected: none, or 7");
    }

    /** Returns a series whose runs have this status, with two effective faults each. */
    private Series series(String status) {
        return new Series(
                folder,
                (cells, places) -> {
                    done.addAll(cells);
                    List<RunRecord> runs =
                            cells.stream().map(made -> run(made, status)).toList();
                    for (int i = 0; i < runs.size(); i++) {
                        JsonFile.write(places.apply(cells.get(i)).resolve(RunRecord.FILE), runs.get(i));
                    }
                    clusters++;
                    return runs;
                },
                run -> !renew || run.build().equals(build),
                new PrintStream(printed, true, StandardCharsets.UTF_8));
    }

    private RunRecord run(RunSpec cell, String status) {
        RunStatistics counted = SummaryTest.metrics(100, 2, "kill-leader");
        RunStatistics figures = new RunStatistics(
                counted.ok(),
                counted.failed(),
                counted.unknown(),
                List.of(new RunStatistics.Second(100, 1, 0, 1.5, 9.25)),
                counted.strikes(),
                List.of(new Failover("kill-leader", 1.25), new Failover("kill-leader", null)));
        return new RunRecord(
                cell.workload().cliName(),
                cell.faults().cliName(),
                cell.toString(),
                build,
                status,
                0,
                0,
                30,
                Map.of("traffic", 20_000L),
                List.of("a <reason> of #1"),
                List.of("kill-leader: n1 gone"),
                figures);
    }
}
