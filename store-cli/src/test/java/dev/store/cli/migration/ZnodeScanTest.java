package dev.store.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;

/** Tests which sequence counters a migration refuses. */
class ZnodeScanTest {
    /** Builds the Stat as ZooKeeper does. */
    private static boolean hasOverflowed(int counter, String... children) {
        Stat stat = new Stat();
        stat.setNumChildren(children.length);
        stat.setCversion(2 * counter - children.length);
        return ZnodeScan.hasOverflowed(stat, List.of(children));
    }

    @Test
    void aCounterAtOrBeyondTheLargestIntIsRefused() {
        assertThat(hasOverflowed(Integer.MAX_VALUE)).isTrue();
        assertThat(hasOverflowed(Integer.MIN_VALUE, "n-2147483647")).isTrue();
        assertThat(hasOverflowed(-2_147_483_640, "other", "n--2147483641")).isTrue();
    }

    @Test
    void otherCountersAndNamesAreCopied() {
        assertThat(hasOverflowed(8, "n-0000000007", "job-1800000000", "x")).isFalse();
        assertThat(hasOverflowed(1_073_741_830, "n-1073741829")).isFalse();
        assertThat(hasOverflowed(Integer.MAX_VALUE - 1, "n-0000000001", "n-2147483645"))
                .isFalse();
    }
}
