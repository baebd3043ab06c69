package dev.store.server.keys.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.Keys;
import dev.store.api.client.StoreClient;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnRequest;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an unset variable cannot empty a namespace. */
@Timeout(120)
class WholeDeletionsTest {
    @Test
    void onlyADeletionThatSaysSoBeginsAtTheEmptyKeyAndItIsAudited(@TempDir Path directory) throws IOException {
        Path audit = directory.resolve("audit.log");
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of("audit.file", audit.toString()));
                StoreClient client = cluster.node(0).connect()) {
            client.kv().put("a", "1").join();
            for (Keys keys : List.of(Keys.prefix(""), Keys.from(""), Keys.between("", "m"))) {
                Txn.Builder nested = Txn.newBuilder();
                nested.addThenBuilder()
                        .getTxnBuilder()
                        .addOtherwiseBuilder()
                        .getDeleteBuilder()
                        .setKeys(keys.toProto());
                TxnRequest txn = TxnRequest.newBuilder().setTxn(nested).build();

                assertThatThrownBy(() -> client.kv().delete(keys).join()).hasMessageContaining("store del --all");
                assertThatThrownBy(() -> cluster.node(0).kv().txn(txn)).hasMessageContaining("store del --all");
            }
            assertThat(client.kv().get("a").join().utf8()).contains("1");

            client.kv().delete(Keys.all()).join();
            assertThat(client.kv().get("a").join().utf8()).isEmpty();
        }
        assertThat(Files.readAllLines(audit)).singleElement().asString().contains("\"act\"", "\"all\":true");
    }
}
