package dev.store.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.run.WorkloadKind;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which pairs of workload and fault group each matrix tier contains, and their order. */
class TierTest {
    @Test
    void theFullMatrixHasEveryWorkloadUnderEveryGeneralGroup() {
        List<FaultGroup> general =
                Arrays.stream(FaultGroup.values()).filter(FaultGroup::inMatrix).toList();

        assertThat(general)
                .doesNotContain(FaultGroup.KILL_LEADER, FaultGroup.POWER_ALL)
                .contains(FaultGroup.ALL);
        // Only two workloads can be checked under the restore fault.
        assertThat(Tier.FULL.pairs()).hasSize(WorkloadKind.values().length * (general.size() - 1) + 2);
    }

    @Test
    void theFirstTenthOfTheFullMatrixHasEachWorkloadAndEachFault() {
        List<Tier.Pair> all = Tier.FULL.pairs();
        List<Tier.Pair> first = all.subList(0, all.size() / 10);

        assertThat(all).doesNotHaveDuplicates();
        assertThat(first).extracting(Tier.Pair::workload).contains(WorkloadKind.values());
        assertThat(first)
                .extracting(Tier.Pair::faults)
                .containsAll(Arrays.stream(FaultGroup.values())
                        .filter(FaultGroup::inMatrix)
                        .toList());
    }

    @Test
    void everyCellOfEveryTierCanBeChecked() {
        for (Tier tier : Tier.values()) {
            assertThat(tier.pairs())
                    .as(tier.name())
                    .isNotEmpty()
                    .allMatch(pair -> pair.workload().suits(pair.faults()));
        }
    }
}
