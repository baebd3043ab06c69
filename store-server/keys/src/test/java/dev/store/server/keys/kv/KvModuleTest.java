package dev.store.server.keys.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import org.junit.jupiter.api.Test;

/** Tests the memory accounting of leases. */
class KvModuleTest {
    @Test
    void aMemberWithoutAStateHoldsNoLeases() {
        assertThat(KvModule.leases(() -> 3).heldBytes()).isPositive();
        assertThat(KvModule.leases(() -> {
                            throw new StoreException(ErrorCode.NOT_READY, "this member is starting");
                        })
                        .heldBytes())
                .isZero();
    }
}
