package dev.store.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the lifecycle and isolation of an embedded cluster. */
@Timeout(300)
class EmbeddedStoreTest {
    @Test
    void aNodeKeepsItsDataAndItsPortAndReportsAPortThatIsTaken() throws IOException {
        try (EmbeddedStore store = EmbeddedStore.start()) {
            StoreClient client = store.newNamespace().client();
            client.kv().put("greeting", "hello").join();
            EmbeddedStore.Node node = store.leader();
            int port =
                    Integer.parseInt(node.endpoint().substring(node.endpoint().indexOf(':') + 1));

            node.stop();

            assertThatIllegalStateException().isThrownBy(store::leader).withMessageContaining("majority");
            assertThatIllegalStateException().isThrownBy(() -> ReservedPort.reserve(port, 1));
            try (ServerSocket intruder = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertThatIllegalStateException().isThrownBy(node::start).withMessageContaining(":" + port);
            }
            node.start();
            assertThat(client.kv().get("greeting").join().utf8()).contains("hello");
        }
    }

    @Test
    void theExampleOfTheManualRuns() {
        try (EmbeddedStore store = EmbeddedStore.start()) {
            StoreClient client = store.newNamespace().client();
            client.kv().put("greeting", "hello").join();
            assertThat(client.kv().get("greeting").join().utf8()).contains("hello");
        }
    }

    @Test
    void theSharedClusterCannotBeStoppedOrClosed() {
        EmbeddedStore shared = EmbeddedStore.shared();

        shared.close();

        assertThatIllegalStateException().isThrownBy(shared.leader()::stop).withMessageContaining("dedicated = true");
        try (TestNamespace namespace = EmbeddedStore.shared().newNamespace()) {
            assertThat(namespace.client().kv().put("a", "b").join().revision()).isPositive();
        }
    }

    @Test
    void theServerAndTheApplicationDoNotSeeEachOthersLibraries() throws ClassNotFoundException {
        ClassLoader server = ServerRuntime.get().loader();

        assertThat(server.loadClass("com.google.protobuf.Message"))
                .isNotSameAs(Class.forName("com.google.protobuf.Message"));
        assertThatThrownBy(() -> server.loadClass(EmbeddedStore.class.getName()))
                .isInstanceOf(ClassNotFoundException.class);
        assertThatThrownBy(() -> Class.forName("ch.qos.logback.classic.Logger"))
                .isInstanceOf(ClassNotFoundException.class);
    }
}
