package dev.store.raft.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.WatchCreate;
import org.junit.jupiter.api.Test;

/** Tests {@link WatchRequests}. */
class WatchRequestsTest {
    @Test
    void invalidAndContradictoryOptionsAreRejected() {
        accepted(watch());
        accepted(watch().setProgressIntervalMs(100));
        invalid(watch().setProgressIntervalMs(99), "progress_interval_ms: 99");
        invalid(watch().setStartRevision(-1), "start_revision: -1");
        invalid(watch().setSnapshot(true).setStartRevision(4), "start_revision: 4");
        invalid(watch().setNoPut(true).setNoDelete(true), "no_delete: true");
        invalid(watch().setWatchId(-2), "watch_id: -2");
    }

    private static WatchCreate.Builder watch() {
        return WatchCreate.newBuilder().setKeys(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("a")));
    }

    private static void accepted(WatchCreate.Builder create) {
        assertThatCode(() -> WatchRequests.parse("n", create.build())).doesNotThrowAnyException();
    }

    private static void invalid(WatchCreate.Builder create, String message) {
        assertThatThrownBy(() -> WatchRequests.parse("n", create.build()))
                .isInstanceOfSatisfying(StoreException.class, e -> {
                    assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
                    assertThat(e).hasMessageContaining(message);
                });
    }
}
