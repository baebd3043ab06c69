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

/** Tests that a client keeps little for instances that are gone. */
@Timeout(60)
class OwnInstancesTest {
    @Test
    void aHeartbeatSenderLivesOnlyWhileItHasInstances() throws IOException, InterruptedException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                StoreClient client = StoreClient.connect("127.0.0.1:" + silent.getLocalPort())) {
            ServicesClient stable = client.namespace("stable").services();
            RegisteredInstance instance = take(stable, "1", 600_000);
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

    @Test
    void onlyTheLatestPersistentInstancesAreRemembered() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                StoreClient client = StoreClient.connect("127.0.0.1:" + silent.getLocalPort())) {
            ServicesClient services = client.services();
            take(services, "ephemeral", 0);
            RegisteredInstance ephemeral = take(services, "ephemeral", 600_000);
            RegisteredInstance oldest = take(services, "oldest", 0);
            RegisteredInstance second = take(services, "second", 0);
            for (int i = 1; i < OwnInstances.MAX_PERSISTENT; i++) {
                take(services, "job" + i, 0);
            }

            assertThat(services.own().has(oldest)).isFalse();
            assertThat(services.own().has(second)).isTrue();
            assertThat(services.own().has(ephemeral)).isTrue();
        }
    }

    private static RegisteredInstance take(ServicesClient services, String id, long ttlMs) {
        RegisteredInstance instance = new RegisteredInstance(
                services,
                Instance.newBuilder()
                        .setService("web")
                        .setId(id)
                        .setTtlMs(ttlMs)
                        .build());
        services.own().take(instance, System.nanoTime());
        return instance;
    }
}
