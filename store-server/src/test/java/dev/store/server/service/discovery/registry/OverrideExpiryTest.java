package dev.store.server.service.discovery.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.InstanceRecord;
import dev.store.server.service.discovery.DiscoveryCalls;
import dev.store.server.service.discovery.request.InstanceKey;
import dev.store.server.service.discovery.view.ServiceView;
import org.junit.jupiter.api.Test;

/** Tests the retention of an operator's settings, on a view that was loaded as after a restart. */
class OverrideExpiryTest {
    @Test
    void onlyTheOverrideOfAnInstanceThatHasBeenGoneForADayExpires() {
        ServiceView view = new ServiceView();
        InstanceKey present = new InstanceKey("s", "h", "1");
        InstanceKey gone = new InstanceKey("s", "h", "2");
        view.loading();
        view.load(
                "default",
                RecordKind.INSTANCE,
                present.instanceRecord(),
                row(InstanceRecord.newBuilder()
                        .setInstance(DiscoveryCalls.persistent("s", "h", "1"))
                        .build()
                        .toByteString()));
        view.load("default", RecordKind.OVERRIDE, present.overrideRecord(), row(ByteString.EMPTY));
        view.load("default", RecordKind.OVERRIDE, gone.overrideRecord(), row(ByteString.EMPTY));
        view.loaded(1);
        long day = OverrideExpiry.RETENTION.toMillis();

        assertThat(OverrideExpiry.due(view, day)).isEmpty();
        assertThat(OverrideExpiry.due(view, day + 2))
                .extracting(command ->
                        command.getTxn().getThen(0).getDelete().getKeys().getKey())
                .containsExactly(gone.overrideRecord());
    }

    private static KeyRecord row(ByteString value) {
        return new KeyRecord(value, 1, 1, 1, 0, 1, 1, "");
    }
}
