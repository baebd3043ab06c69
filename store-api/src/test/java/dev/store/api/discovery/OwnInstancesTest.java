package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.v1.Instance;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a client keeps nothing for a namespace whose instances are gone. */
@Timeout(60)
class OwnInstancesTest {
    @Test
    void aHeartbeatSenderLivesOnlyWhileItHasInstances() throws IOException, InterruptedException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                StoreClient client = StoreClient.connect("127.0.0.1:" + silent.getLocalPort())) {
            ServicesClient stable = client.namespace("stable").services();
            RegisteredInstance instance = new RegisteredInstance(
                    stable,
                    Instance.newBuilder()
                            .setService("web")
                            .setId("1")
                            .setTtlMs(600_000)
                            .build());
            stable.own().take(instance, System.nanoTime());
            OwnInstances preview = client.namespace("preview").services().own();
            WeakReference<HeartbeatSender> used =
                    new WeakReference<>(stable.own().heartbeats());
            WeakReference<HeartbeatSender> idle = new WeakReference<>(preview.heartbeats());

            // The JVM may skip a requested collection.
            while (!idle.refersTo(null)) {
                System.gc();
                Thread.sleep(10);
            }

            assertThat(used.get()).isSameAs(stable.own().heartbeats());
            assertThat(client.namespace("stable").services().own().has(instance))
                    .isTrue();
            assertThat(preview.has(instance)).isFalse();
        }
    }
}
