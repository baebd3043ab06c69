package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.RegionsCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** Runs {@code jepsen regions} once. */
@Timeout(3_600)
class RegionsIT {
    @Test
    void copiesFollowTheirHomeAndCallersStayInAHealthyRegion() {
        assertThat(new CommandLine(new RegionsCommand())
                        .execute("--seed", String.valueOf(Long.getLong("store.seed", 18))))
                .isZero();
    }
}
