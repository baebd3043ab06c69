package dev.store.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.etcd.EtcdStubs;
import dev.store.server.etcd.v3.RangeResponse;
import dev.store.server.testing.TestCluster;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a serializable read works without a quorum, even before the first write. */
@Tag("full")
@Timeout(120)
class NoQuorumReadTest {
    @Test
    void aSerializableReadOfAnUnwrittenKeyspaceNeedsNoQuorum(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, Map.of())) {
            cluster.node(0).stop();
            cluster.node(1).stop();

            RangeResponse response = new EtcdStubs(cluster.node(2).channel())
                    .kv()
                    .range(EtcdStubs.rangeOf("a").setSerializable(true).build());

            assertThat(response.getKvsList()).isEmpty();
        }
    }
}
