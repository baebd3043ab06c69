package dev.store.server.kernel.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.admission.WorkClass;
import org.junit.jupiter.api.Test;

/** Tests the limit on calls in flight. */
class OpenCallsTest {
    private final OpenCalls calls = new OpenCalls(64);

    /** Opens calls until one is refused, and returns their number. */
    private int fill(WorkClass work, boolean reserved) {
        for (int admitted = 0; ; admitted++) {
            try {
                calls.begin(work, reserved);
            } catch (StoreException e) {
                assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED);
                assertThat(e).hasMessageContaining("calls and streams in flight: 64");
                return admitted;
            }
        }
    }

    @Test
    void aCallOverTheLimitIsRejectedUntilAnotherCompletes() {
        assertThat(fill(WorkClass.SUBSCRIPTION, true)).isEqualTo(64);
        assertThatThrownBy(() -> calls.reserveSubscription(1)).isInstanceOf(StoreException.class);

        calls.end(WorkClass.SUBSCRIPTION, true);

        assertThat(fill(WorkClass.SUBSCRIPTION, true)).isOne();
    }

    @Test
    void noClassTakesTheReserveOfAnother() {
        fill(WorkClass.SUBSCRIPTION, true);

        assertThat(fill(WorkClass.CHANGE, true)).isPositive();
        assertThat(fill(WorkClass.HEARTBEAT, true)).isPositive();
        assertThat(fill(WorkClass.ADMINISTRATION, true)).isPositive();
    }

    @Test
    void theSurplusStreamsOfOneConnectionLeaveTheReserveToOthers() {
        fill(WorkClass.HEARTBEAT, false);

        assertThat(fill(WorkClass.HEARTBEAT, true)).isPositive();
    }
}
