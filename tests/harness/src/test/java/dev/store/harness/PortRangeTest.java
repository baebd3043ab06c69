package dev.store.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PortRangeTest {
    @Test
    void noForkGetsAnEphemeralPort() {
        assertThat(portsOfForks(16).max().orElseThrow()).isLessThan(32_768);
    }

    @Test
    void concurrentForksShareNoPort() {
        assertThat(portsOfForks(PortRange.PARTS).distinct().count()).isEqualTo(20_000 - PortRange.PARTS);
    }

    @Test
    void aBlockIsReservedBeforeItsServersListen() {
        PortRange range = new PortRange(100, 199, 0);

        assertThat(range.take(30, port -> true)).isEqualTo(100);
        assertThat(IntStream.range(0, 70).map(i -> range.take(1, port -> true))).allMatch(port -> port >= 130);
    }

    @Test
    void aBlockSpansNeitherAUsedPortNorTheEndOfTheRange() {
        assertThat(new PortRange(100, 199, 90).take(30, port -> port != 110)).isEqualTo(111);
    }

    @Test
    void theOnlyBlockIsFoundFromAnyOffset() {
        for (int offset = -30; offset <= 30; offset++) {
            assertThat(new PortRange(100, 129, offset).take(30, port -> true)).isEqualTo(100);
        }
    }

    @Test
    void aFullRangeIsReported() {
        assertThatThrownBy(() -> new PortRange(100, 199, 0).take(2, port -> port % 2 == 0))
                .hasMessage("cannot find 2 consecutive free ports from 100 to 199");
    }

    private static IntStream portsOfForks(int forks) {
        Set<Integer> claimed = new HashSet<>();
        return IntStream.rangeClosed(1, forks).flatMap(fork -> {
            PortRange range = PortRange.unclaimed(claimed::add, 17);
            return IntStream.range(0, 5_000).map(i -> range.take(1, port -> true));
        });
    }
}
