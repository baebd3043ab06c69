package dev.store.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the {@link Simulation} for many seeds. {@code -Dsim.seeds=N} runs N of them, {@code -Dsim.seed=S} starts with S
 * (and runs only that one if no number is given).
 */
@Order(1) // The longest computation runs while the cluster tests wait.
@Tag("slow")
class SimulationTest {
    private static final long FIRST_SEED = Long.getLong("store.seed", 1);
    private static final int DEFAULT_SEEDS = 300;
    private static final int SEEDS_TO_FIND_A_BUG = 200;

    @Test
    void everyPromiseHoldsUnderEverySeed() {
        Long replayed = Long.getLong("sim.seed");
        Integer wanted = Integer.getInteger("sim.seeds");
        long first = replayed == null ? FIRST_SEED : replayed;
        int seeds = wanted != null ? wanted : replayed != null ? 1 : DEFAULT_SEEDS;
        boolean inABuild = wanted == null && replayed == null;

        FaultCoverage coverage = new FaultCoverage();
        for (long seed = first; seed < first + seeds; seed++) {
            coverage.add(run(seed, SimBug.NONE));
        }
        if (inABuild) {
            coverage.check();
        }
    }

    @Test
    void aSeedAlwaysGivesTheSameRun() {
        for (long seed = 1; seed <= 3; seed++) {
            assertThat(run(seed, SimBug.NONE)).isEqualTo(run(seed, SimBug.NONE));
        }
    }

    @ParameterizedTest
    @EnumSource(value = SimBug.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aSeededBugIsCaughtByTheInvariantThatItViolates(SimBug bug) {
        for (long seed = 1; seed <= SEEDS_TO_FIND_A_BUG; seed++) {
            try {
                Simulation.run(seed, bug);
            } catch (InvariantViolation caught) {
                assertThat(caught.getMessage()).containsPattern(Pattern.compile("^(" + bug.caughtBy() + ") \\("));
                return;
            }
        }
        throw new AssertionError(bug + " was not caught with " + SEEDS_TO_FIND_A_BUG + " seeds");
    }

    private static Simulation.Stats run(long seed, SimBug bug) {
        try {
            return Simulation.run(seed, bug);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + ": " + e.getMessage()
                            + "\nreplay: mvn -pl store-raft -am test -Dtest=SimulationTest#everyPromise*"
                            + " -Dsurefire.failIfNoSpecifiedTests=false -Dsim.seed=" + seed,
                    e);
        }
    }

    /** Checks that the faults took effect, because a simulation in which nothing goes wrong proves nothing. */
    private static final class FaultCoverage {
        private int lagged;
        private int resumed;
        private int late;
        private int repeated;
        private int expired;
        private int renewed;
        private int elections;
        private int seeds;
        private int delivered;

        void add(Simulation.Stats metrics) {
            seeds++;
            lagged += metrics.lagged();
            resumed += metrics.resumed();
            late += metrics.lateEntries();
            repeated += metrics.repeatedEntries();
            expired += metrics.expired();
            renewed += metrics.renewals();
            elections += metrics.elections();
            delivered += metrics.delivered();
        }

        void check() {
            assertThat(lagged).as("watchers that fell behind").isGreaterThan(seeds);
            assertThat(resumed).as("watchers that resumed").isGreaterThan(seeds * 5);
            assertThat(late).as("late entries").isGreaterThan(seeds);
            assertThat(repeated).as("repeated entries").isGreaterThan(seeds);
            assertThat(expired).as("leases that expired").isGreaterThan(seeds * 2);
            assertThat(renewed).as("keepalives").isGreaterThan(seeds * 5);
            assertThat(elections).as("elections").isGreaterThan(seeds * 3);
            assertThat(delivered).as("events").isGreaterThan(seeds * 300);
        }
    }
}
