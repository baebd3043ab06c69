package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when the wait for a member starts and ends. */
class OutageTest {
    private static final List<String> ALL = List.of("a", "b", "c");

    private final Outage<String> outage = new Outage<>();

    private void refuse(String... members) {
        List.of(members).forEach(member -> outage.failed(member, ErrorCode.UNREACHABLE));
    }

    @Test
    void theWaitStartsOnlyAfterAllMembersWereUnreachableInARow() {
        refuse("a", "b", "a");
        assertThat(outage.startsWait("c", ALL, 0)).isFalse();
        outage.failed("c", ErrorCode.DEADLINE_EXCEEDED);
        refuse("b", "c");
        assertThat(outage.startsWait("a", ALL, 0)).isFalse();
        outage.succeeded();
        refuse("a", "b");
        assertThat(outage.startsWait("c", ALL, 0)).isFalse();
        refuse("c");
        assertThat(outage.startsWait("a", ALL, 0)).isTrue();
    }

    @Test
    void theLimitCountsFromTheStartOfTheWaitAndIsBounded() {
        refuse("a", "b", "c");
        outage.startsWait("a", ALL, 100);

        assertThat(outage.remainingNanos("a", 50, 120)).isEqualTo(30);
        assertThat(outage.remainingNanos("a", 50, 170)).isZero();
        assertThat(outage.remainingNanos("a", Long.MAX_VALUE, 100)).isEqualTo(Outage.LONGEST_WAIT_NANOS);
        assertThat(outage.remainingNanos("b", 50, 120)).isZero();
    }

    @Test
    void theWaitMovesOnFromAMemberThatIsStillUnreachable() {
        refuse("a", "b", "c");
        outage.startsWait("a", ALL, 0);
        assertThat(outage.startsWait("b", ALL, 5)).isFalse();

        refuse("a");

        assertThat(outage.startsWait("b", ALL, 10)).isTrue();
        assertThat(outage.remainingNanos("b", 50, 10)).isEqualTo(50);
    }

    @Test
    void aStartingMemberIsAwaitedButAFullOrHungOneIsNot() {
        for (ErrorCode code : List.of(ErrorCode.OVERLOADED, ErrorCode.DEADLINE_EXCEEDED, ErrorCode.CONNECTION_LOST)) {
            refuse("a", "b", "c");
            outage.startsWait("a", ALL, 0);
            outage.failed("a", ErrorCode.NOT_READY);
            outage.succeeded();
            outage.failed("a", ErrorCode.NO_LEADER);
            assertThat(outage.remainingNanos("a", 50, 0)).isEqualTo(50);

            outage.failed("a", code);

            assertThat(outage.remainingNanos("a", 50, 0)).isZero();
            assertThat(outage.startsWait("b", ALL, 0)).isFalse();
        }
    }

    @Test
    void heartbeatsLeaveAThirdOfTheTtlAndASecond() {
        assertThat(Duration.ofNanos(Outage.heartbeatWaitNanos(Duration.ofSeconds(15))))
                .hasSeconds(9);
    }
}
