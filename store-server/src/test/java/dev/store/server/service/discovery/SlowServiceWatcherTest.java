package dev.store.server.service.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.InstanceRecord;
import dev.store.server.core.records.RecordChange;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.service.discovery.request.InstanceKey;
import dev.store.server.service.discovery.view.ServiceView;
import dev.store.server.testing.FakeResponseObserver;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests a service watch whose client does not read. */
class SlowServiceWatcherTest {
    private final ServiceView view = new ServiceView(new ServiceDirectory.ChangeListener() {
        @Override
        public void changed(String namespace, Set<String> services) {
            watch.changed("web");
        }

        @Override
        public void replaced() {}
    });
    private final FakeResponseObserver<ByteString> call = new FakeResponseObserver<>();
    private final ServiceWatch watch = watch();
    private long nanos = 1;
    private long revision;

    @SuppressWarnings("NullAway") // A watch does not use the records.
    private ServiceWatch watch() {
        return new ServiceWatch(
                call,
                new ServiceWatch.WatchScope("default", "web", false),
                new ServiceWatches.Sources(view, null, () -> revision, () -> nanos),
                Runnable::run);
    }

    private void change() {
        revision++;
        InstanceKey key = new InstanceKey("web", "host", "1");
        ByteString value = InstanceRecord.newBuilder()
                .setInstance(DiscoveryCalls.persistent("web", "host", "1").setWeight((int) revision))
                .build()
                .toByteString();
        KeyRecord record = new KeyRecord(value, 1, revision, revision, 0, 1, 1, "");
        view.apply(
                revision,
                List.of(new RecordChange(
                        "default", RecordKind.INSTANCE, key.instanceRecord(), record, revision, 1, "")));
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    @Test
    void aWatchThatIsNotReadForAMinuteIsClosed() {
        watch.start();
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
        watch.start();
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
