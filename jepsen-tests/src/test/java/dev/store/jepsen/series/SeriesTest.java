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
    private final RunSpec spec = new RunSpec(WorkloadKind.SET, FaultGroup.KILL, 15, 3, 7);

    @TempDir
    Path directory;

    @Test
    void validRunsAreReused() {
        RunRecord first = series(RunRecord.VALID).runOrReuse(spec);
        Series second = series(RunRecord.INVALID);

        assertThat(second.runOrReuse(spec)).isEqualTo(first);
        assertThat(second.finish()).isZero();
        assertThat(done).hasSize(1);
        assertThat(directory.resolve("index.html")).content().contains("set under kill");
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("1 histories", "0 violations");
    }

    @Test
    void aViolationIsNeverOverwrittenByARerun() {
        series(RunRecord.VIOLATION).runOrReuse(spec);
        Series second = series(RunRecord.VALID);
        second.runOrReuse(spec);

        assertThat(done).hasSize(1);
        assertThat(second.finish()).isEqualTo(1);
        assertThat(second.summary().violations()).isEqualTo(1);
    }

    @Test
    void anInconclusiveRunIsRepeatedAndItsFilesAreKept() {
        series(RunRecord.INVALID).runOrReuse(spec);
        series(RunRecord.INVALID).runOrReuse(spec);
        Series third = series(RunRecord.VALID);
        third.runOrReuse(spec);

        assertThat(done).hasSize(3);
        assertThat(directory.resolve(spec.name() + ".invalid-1").resolve(RunRecord.FILE))
                .exists();
        assertThat(directory.resolve(spec.name() + ".invalid-2").resolve(RunRecord.FILE))
                .exists();
        assertThat(third.summary().repeated()).isEqualTo(2);
        assertThat(third.finish()).isZero();
    }

    @Test
    void runsOfAnEarlierBuildAreRepeatedOnlyOnRequest() {
        series(RunRecord.VIOLATION).runOrReuse(spec);
        build = "b2";
        series(RunRecord.VALID).runOrReuse(spec);
        assertThat(done).hasSize(1);

        renew = true;
        Series renewed = series(RunRecord.VALID);
        renewed.runOrReuse(spec);
        series(RunRecord.VALID).runOrReuse(spec);

        assertThat(done).hasSize(2);
        assertThat(directory.resolve(spec.name() + ".earlier-1").resolve(RunRecord.FILE))
                .exists();
        assertThat(renewed.summary().builds()).isEqualTo(Map.of("b2", 1L));
        assertThat(renewed.finish()).isZero();
    }

    @Test
    void aMatrixThatRunsOutOfTimeCanBeResumed() {
        RunSpec second = new RunSpec(WorkloadKind.BANK, FaultGroup.KILL, 15, 3, 7);
        series(RunRecord.VALID).runOrReuse(second);
        Matrix matrix = new Matrix(
                List.of(List.of(spec), List.of(second)), new PrintStream(printed, true, StandardCharsets.UTF_8));

        Series stopped = series(RunRecord.VALID);
        assertThat(matrix.run(stopped, Duration.ZERO)).isEqualTo(1);
        assertThat(stopped.summary().histories()).isEqualTo(1);
        assertThat(matrix.run(series(RunRecord.VALID), Duration.ofDays(1))).isZero();
        assertThat(done).containsExactly(second, spec);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("1 of 2");
    }

    @Test
    void workloadsShareAClusterAndAnInconclusiveOneIsRepeatedAlone() {
        RunSpec second = new RunSpec(WorkloadKind.BANK, FaultGroup.KILL, 15, 3, 7);
        RunSpec other = new RunSpec(WorkloadKind.BANK, FaultGroup.PAUSE, 15, 3, 7);
        List<List<RunSpec>> groups =
                new MatrixPlan("full", ".*", 15, 3, 7, true, List.of(spec, other, second), true).groups();
        assertThat(groups).containsExactly(List.of(spec, second), List.of(other));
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
        Path place = directory.resolve(spec.name());
        Files.createDirectories(place);
        Files.writeString(place.resolve("history.edn"), "");
        Series series = series(RunRecord.VALID);
        series.runOrReuse(spec);

        assertThat(done).hasSize(1);
        assertThat(directory.resolve(spec.name() + ".stopped-1").resolve("history.edn"))
                .exists();
        assertThat(series.summary().repeated()).isZero();
    }

    @Test
    void aRunWithAnotherDurationIsNotReused() {
        series(RunRecord.VALID).runOrReuse(spec);

        assertThatThrownBy(() ->
                        series(RunRecord.VALID).runOrReuse(new RunSpec(WorkloadKind.SET, FaultGroup.KILL, 20, 3, 7)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--time 15")
                .hasMessageContaining("--time 20");
    }

    @Test
    void aCampaignStopsAfterEnoughEffectiveFaultsAndCanBeResumed() {
        CampaignPlan plan = new CampaignPlan(
                WorkloadKind.SET, FaultGroup.KILL_LEADER, 5, 60, 3, 7, false, BackgroundLoad.NONE, false);
        Campaign stopped = new Campaign(plan);
        assertThat(stopped.run(series(RunRecord.VALID))).isTrue();
        // Two faults take effect in each round, so three rounds are needed.
        assertThat(done).extracting(RunSpec::seed).containsExactly(7L, 8L, 9L);
        assertThat(stopped.effectiveFaults()).isEqualTo(6);

        assertThat(new Campaign(plan).run(series(RunRecord.INVALID))).isTrue();
        assertThat(done).hasSize(3);
    }

    @Test
    void aCampaignWithoutEffectiveFaultsGivesUp() {
        CampaignPlan plan = new CampaignPlan(
                WorkloadKind.SET, FaultGroup.KILL_LEADER, 5, 60, 3, 7, false, BackgroundLoad.NONE, false);
        Campaign campaign = new Campaign(plan);

        assertThat(campaign.run(series(RunRecord.INVALID))).isFalse();
        assertThat(campaign.effectiveFaults()).isZero();
        assertThat(done).hasSize(3);
    }

    @Test
    void plansAreReadAsTheyWereWritten() {
        MatrixPlan matrix = new MatrixPlan("quick", ".*", 15, 3, 7, true, List.of(spec), false);
        CampaignPlan campaign = new CampaignPlan(
                WorkloadKind.SET, FaultGroup.POWER_ALL, 30, 60, 5, 7, false, new BackgroundLoad(9, 99, 3), true);
        matrix.save(directory);
        campaign.save(directory);

        assertThat(MatrixPlan.of(directory)).isEqualTo(matrix);
        assertThat(CampaignPlan.of(directory)).isEqualTo(campaign);
    }

    @Test
    void planThatWasWrittenBeforeThereWereSizesHasNone() throws Exception {
        new MatrixPlan("quick", ".*", 15, 3, 7, true, List.of(spec), false).save(directory);
        Path file = directory.resolve(MatrixPlan.FILE);
        String now = Files.readString(file);
        String old = now.replaceAll("(?s),\\s*\"size\"\\s*:\\s*\\{[^}]*}", "");
        assertThat(old).isNotEqualTo(now).doesNotContain("size");
        Files.writeString(file, old);

        assertThat(MatrixPlan.of(directory).cells()).containsExactly(spec);
    }

    @Test
    void anInvalidPlanIsRejected() throws Exception {
        assertThatThrownBy(() -> MatrixPlan.of(directory))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("matrix.json");
        Files.writeString(directory.resolve(MatrixPlan.FILE), "{}");
        assertThatThrownBy(() -> MatrixPlan.of(directory)).isInstanceOf(IllegalArgumentException.class);
        SavedPlans.requireSame("--seed", null, 7L);
        SavedPlans.requireSame("--seed", 7L, 7L);
        assertThatThrownBy(() -> SavedPlans.requireSame("--seed", 8L, 7L))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--seed: 8 (expected: none, or 7");
    }

    /** Returns a series whose runs have this status, with two effective faults each. */
    private Series series(String status) {
        return new Series(
                directory,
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

    private RunRecord run(RunSpec spec, String status) {
        RunStatistics counted = SummaryTest.statistics(100, 2, "kill-leader");
        RunStatistics metrics = new RunStatistics(
                counted.ok(),
                counted.failed(),
                counted.unknown(),
                List.of(new RunStatistics.Second(100, 1, 0, 1.5, 9.25)),
                counted.strikes(),
                List.of(new Failover("kill-leader", 1.25), new Failover("kill-leader", null)),
                2);
        return new RunRecord(
                spec.workload().cliName(),
                spec.faults().cliName(),
                spec.toString(),
                build,
                status,
                0,
                0,
                30,
                Map.of("traffic", 20_000L),
                List.of("a <reason> of #1"),
                List.of("kill-leader: n1 gone"),
                metrics);
    }
}
