package dev.store.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.server.kernel.subscription.SingleSubscriptionStream;
import dev.store.server.testing.FakeResponseObserver;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests a service watch whose client does not read. */
class SlowServiceWatcherTest {
    private final WatchedView view = new WatchedView();
    private final FakeResponseObserver<ByteString> call = new FakeResponseObserver<>();
    private final SingleSubscriptionStream watch =
            view.watch(call, WatchServicesRequest.newBuilder().setService("web"));

    private void change() {
        view.register("web", "1");
    }

    private void pass(Duration time) {
        view.nanos += time.toNanos();
    }

    @Test
    void aWatchThatIsNotReadForAMinuteIsClosed() {
        change();
        assertThat(call.responses).isNotEmpty();

        call.room = 0;
        change();
        pass(Duration.ofSeconds(50));
        change();
        assertThat(watch.whenClosed()).isNotDone();

        pass(Duration.ofSeconds(11));
        change();
        assertThat(watch.whenClosed()).isDone();
        assertThat(GrpcErrors.fromGrpc(java.util.Objects.requireNonNull(call.failure))
                        .code())
                .isEqualTo(ErrorCode.OVERLOADED);
    }

    @Test
    void aWatchThatIsReadAgainInTimeStaysOpen() {
        call.room = 0;
        change();
        pass(Duration.ofSeconds(50));

        call.room = 100;
        watch.wake();
        pass(Duration.ofSeconds(50));
        change();
        call.room = 0;
        change();

        assertThat(watch.whenClosed()).isNotDone();
    }
}
