package dev.store.jepsen.series;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.report.JsonFile;
import dev.store.jepsen.run.BackgroundLoad;
import dev.store.jepsen.run.RunSpec;
import dev.store.jepsen.run.WorkloadKind;
import java.nio.file.Path;

/**
 * The parameters of a campaign, saved as {@code campaign.json} at its start so that it can be resumed.
 *
 * @param workload the workload
 * @param faults the faults to inject
 * @param bites the total number of faults that must take effect
 * @param seconds the duration of each round
 * @param nodes the cluster size
 * @param seed the seed of the first round; each later round adds 1
 * @param loopback whether to avoid network namespaces
 * @param size the initial data and additional clients of each round
 * @param tls whether nodes and clients use TLS
 */
public record CampaignPlan(
        WorkloadKind workload,
        FaultGroup faults,
        int bites,
        int seconds,
        int nodes,
        long seed,
        boolean loopback,
        BackgroundLoad size,
        boolean tls) {
    /** The file name in the campaign's directory. */
    public static final String FILE = "campaign.json";

    /** Loads the plan of an interrupted campaign. Throws IllegalArgumentException if the directory has none. */
    public static CampaignPlan of(Path directory) {
        return SavedPlans.read(directory.resolve(FILE), CampaignPlan.class);
    }

    /** Saves the plan in a directory. */
    public void save(Path directory) {
        JsonFile.write(directory.resolve(FILE), this);
    }

    /** The parameters of a round, counted from 0. */
    RunSpec cell(int round) {
        return new RunSpec(workload, faults, seconds, nodes, seed + round, size, tls);
    }
}
