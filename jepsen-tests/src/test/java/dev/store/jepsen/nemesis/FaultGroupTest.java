package dev.store.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the names of faults and fault groups, and the handling of faults that the machine does not support. */
class FaultGroupTest {
    @Test
    void everyGroupIsFoundByItsName() {
        for (FaultGroup group : FaultGroup.values()) {
            assertThat(FaultGroup.of(group.cliName())).isEqualTo(group);
        }
        assertThatThrownBy(() -> FaultGroup.of("earthquake"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("power");
    }

    @Test
    void unsupportedFaultsAreSkippedWithAReason() {
        for (FaultGroup group : FaultGroup.values()) {
            Set<Capability> needs = group.capabilities();
            assertThat(needs).allMatch(need -> need.unavailableReason().isEmpty());
            if (group.faults().isEmpty() && group != FaultGroup.NONE) {
                assertThat(group.unavailableReason()).as(group.cliName()).isNotEmpty();
            }
        }
    }

    @Test
    void noTwoFaultsHaveOneName() {
        assertThat(Arrays.stream(Fault.values()).map(Fault::cliName).collect(Collectors.toSet()))
                .hasSameSizeAs(Fault.values());
    }
}
