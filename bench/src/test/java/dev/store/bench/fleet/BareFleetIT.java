package dev.store.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.bench.cluster.BareCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

@Timeout(300)
class BareFleetIT {

    @Test
    void theBareServerCarriesAFleetAndPushesEachVersionToAllOfIt() {
        FleetOptions options = CommandLine.populateCommand(
                new FleetOptions(),
                "--systems=BARE",
                "--phases=START,CONFIGURATION",
                "--applications=20",
                "--warmup=0",
                "--seconds=1");

        try (BareCluster cluster = BareCluster.start();
                FleetRun run = new FleetRun(cluster, FleetSystem.BARE, options, null, _ -> {})) {
            Map<Row, Double> results = run.run(20);

            assertThat(results).containsKey(Row.CONFIGURATION_TIME).doesNotContainValue(Row.TIMED_OUT);
        }
    }
}
