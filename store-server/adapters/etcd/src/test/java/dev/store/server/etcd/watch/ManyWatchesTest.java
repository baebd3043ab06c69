package dev.store.server.etcd.watch;

import static dev.store.server.etcd.EtcdStubs.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.etcd.EtcdWatchCall;
import dev.store.server.etcd.OneEtcdNode;
import dev.store.server.etcd.v3.WatchCreateRequest;
import dev.store.server.etcd.v3.WatchRequest;
import dev.store.server.testing.SharesNode;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests thousands of watches on one stream, which is how etcd's Go client sends them. */
@SharesNode
@Tag("slow")
class ManyWatchesTest extends OneEtcdNode {
    private static final int WATCHES = 5_000;

    @Test
    void thousandsOfWatchesOnOneStreamAllGetAnEvent() throws Exception {
        try (EtcdWatchCall stream = new EtcdWatchCall(etcd)) {
            WatchRequest create = WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key("a"))))
                    .build();
            for (int i = 0; i < WATCHES; i++) {
                stream.send(create);
            }
            for (int i = 0; i < WATCHES; i++) {
                assertThat(stream.next().getCancelReason()).isEmpty();
            }

            etcd.put(key("a"), "1");

            Set<Long> notified = new HashSet<>();
            for (int i = 0; i < WATCHES; i++) {
                notified.add(stream.next().getWatchId());
            }
            assertThat(notified).hasSize(WATCHES);
            notified.forEach(stream::cancel);
            for (int i = 0; i < WATCHES; i++) {
                assertThat(stream.next().getCanceled()).isTrue();
            }
        }
    }
}
