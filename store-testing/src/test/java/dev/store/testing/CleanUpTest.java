package dev.store.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.error.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that an embedded cluster leaves nothing behind. */
@Timeout(300)
@Isolated("counts the data directories of the JVM")
class CleanUpTest {
    @Test
    void aClusterAppliesItsSettingsAndReleasesEverythingWhenItIsClosed() throws IOException {
        List<Path> before = dataDirectories();
        EmbeddedStore store =
                EmbeddedStore.builder().setting("limits.request-bytes", "64KiB").start();
        StoreClient client;
        try (store) {
            client = store.newNamespace().client();
            client.kv().put("small", "x").join();
            assertThatThrownBy(
                            () -> client.kv().put("large", "x".repeat(100_000)).join())
                    .hasCauseInstanceOf(StoreException.class);
            assertThat(dataDirectories()).hasSize(before.size() + 1);
        }

        assertThat(dataDirectories()).containsExactlyInAnyOrderElementsOf(before);
        assertThat(store.nodes()).noneMatch(EmbeddedStore.Node::isRunning);
        assertThatThrownBy(() -> client.kv().get("small").join()).hasMessageContaining("closed");
        assertThatIllegalStateException().isThrownBy(store::newNamespace).withMessageContaining("closed");
        assertThatIllegalStateException().isThrownBy(store.nodes().get(0)::start);
        store.close();
    }

    @Test
    void badSettingsAreRefusedAndLeaveNothingBehind() throws IOException {
        List<Path> before = dataDirectories();

        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> EmbeddedStore.builder().settings("log.levl=info").start())
                .withMessageContainingAll("log.levl: unknown setting", "log.level");
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> EmbeddedStore.builder().settings("dns.ttl=soon").start())
                .withMessageContainingAll("dns.ttl", "soon");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EmbeddedStore.builder().settings("log.level"))
                .withMessageContaining("name=value");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EmbeddedStore.builder().setting("node.data", "/var/lib/store"))
                .withMessageContaining("node.data is assigned");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EmbeddedStore.builder().nodes(0))
                .withMessageContaining("1 to 7");
        assertThat(dataDirectories()).containsExactlyInAnyOrderElementsOf(before);
    }

    private static List<Path> dataDirectories() throws IOException {
        Path probe = ServerRuntime.get().newDirectory();
        Files.delete(probe);
        try (Stream<Path> files = Files.list(probe.getParent())) {
            return files.filter(Files::isDirectory).toList();
        }
    }
}
