package dev.store.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that {@link SummaryTable} computes factors within each block. */
class SummaryTableTest {
    @Test
    void factorsAreTakenWithinEachBlock() {
        SummaryTable table = new SummaryTable(List.of(SystemUnderTest.ETCD, SystemUnderTest.STORE));
        List.of(1.0, 4.0, 2.0).forEach(value -> table.add("p50", SystemUnderTest.ETCD, value));
        List.of(3.0, 6.0, 8.0).forEach(value -> table.add("p50", SystemUnderTest.STORE, value));

        assertThat(table.markdown().replace(" ", "").lines())
                .containsExactly(
                        "|workload|etcd|store|store/etcd|", "|---|---|---|---|", "|p50|2.00|6.00|3.00×(1.50–4.00)|");
    }
}
