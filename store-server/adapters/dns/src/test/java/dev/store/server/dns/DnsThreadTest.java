package dev.store.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests DNS on a node whose background thread is blocked, as it is during a long compaction. */
@Timeout(60)
@Tag("slow")
class DnsThreadTest {
    @Test
    void aQueryThatNeedsTheIndexGetsAResponse(@TempDir Path directory) throws IOException {
        int port = TestCluster.freePort();
        Map<String, String> settings = Map.of(
                "node.data",
                directory.toString(),
                "client.listen",
                "127.0.0.1:0",
                "raft.listen",
                "127.0.0.1:0",
                "dns.listen",
                "127.0.0.1:" + port);
        CompletableFuture<Void> compaction = new CompletableFuture<>();
        ServerModule busy = (core, ports) -> core.threads().background().execute(compaction::join);
        try (StoreServer node = StoreServer.start(
                TestProduct.PRODUCT, TestProduct.settings(settings), (reason, cause) -> {}, List.of(busy))) {
            try {
                TestCluster.await(
                        "the node to be ready", () -> node.replica().info().ready());
                TestCluster.await("the services to be loaded", () -> code(port, "store.") == Rcode.NOERROR);

                assertThat(code(port, "unknown.service.store.")).isEqualTo(Rcode.NXDOMAIN);
            } finally {
                compaction.complete(null);
            }
        }
    }

    private static int code(int port, String name) {
        try {
            SimpleResolver resolver = new SimpleResolver("127.0.0.1");
            resolver.setPort(port);
            resolver.setTimeout(Duration.ofSeconds(20));
            return resolver.send(Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN)))
                    .getRcode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
