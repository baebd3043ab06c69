package dev.store.jepsen.series;

import dev.store.jepsen.report.RunRecord;

/**
 * Repeats one workload and fault group on fresh clusters until enough faults have taken effect. It uses many rounds
 * because a history with hundreds of faults would be too long to check, and because each round has its own fault order.
 */
public final class Campaign {
    /** The campaign gives up after this many consecutive rounds in which no fault took effect. */
    private static final int MAX_FRUITLESS_ROUNDS = 3;

    private final CampaignPlan plan;
    private long effectiveFaults;
    private int fruitless;

    public Campaign(CampaignPlan plan) {
        this.plan = plan;
    }

    /** Runs the remaining rounds, and returns whether enough faults took effect. */
    public boolean run(Series series) {
        for (int round = 0; effectiveFaults < plan.bites() && fruitless < MAX_FRUITLESS_ROUNDS; round++) {
            RunRecord run = series.runOrReuse(plan.cell(round));
            long more = run.isConclusive() ? run.figures().effectiveFaults() : 0;
            effectiveFaults += more;
            fruitless = more == 0 ? fruitless + 1 : 0;
        }
        return effectiveFaults >= plan.bites();
    }

    /** The number of faults that took effect in conclusive rounds. */
    public long effectiveFaults() {
        return effectiveFaults;
    }
}
