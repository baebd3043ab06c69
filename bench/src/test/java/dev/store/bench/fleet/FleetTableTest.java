package dev.store.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the rounds of the fleet benchmark are summarized. */
class FleetTableTest {
    private final FleetTable table = new FleetTable();

    @Test
    void showsTheFactorToEtcdAndTheGrowth() {
        table.add(FleetSystem.ETCD, 1_000, Map.of(Row.STEADY_CPU, 10.0));
        table.add(FleetSystem.STORE, 1_000, Map.of(Row.STEADY_CPU, 15.0));
        table.add(FleetSystem.ETCD, 10_000, Map.of(Row.STEADY_CPU, 90.0, Row.EXPIRED, 1.0));
        table.add(FleetSystem.STORE, 10_000, Map.of(Row.STEADY_CPU, 45.0));

        assertThat(table.markdown())
                .containsIgnoringWhitespaces("| 15.0 / 10.0 (1.50) | 45.0 / 90.0 (0.50) | 3.00 / 9.00 |");
        assertThat(table.isClean()).isTrue();
    }

    @Test
    void goodRoundsHideNeitherAnExpiryNorATimeout() {
        table.add(FleetSystem.STORE, 10, Map.of(Row.EXPIRED, 0.0, Row.START_TIME, 1.0));
        table.add(FleetSystem.STORE, 10, Map.of(Row.EXPIRED, 7.0, Row.START_TIME, 1.0));
        assertThat(table.isClean()).isFalse();
        table.add(FleetSystem.STORE, 10, Map.of(Row.EXPIRED, 0.0, Row.START_TIME, Row.TIMED_OUT));

        assertThat(table.markdown()).containsIgnoringWhitespaces("expired | 7 |", "up, s | timed out |");
    }
}
