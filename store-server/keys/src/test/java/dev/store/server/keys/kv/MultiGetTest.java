package dev.store.server.keys.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.TxnResponse;
import dev.store.server.testing.OneNode;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the transactions that only get a few keys. */
class MultiGetTest extends OneNode {
    @Test
    void theResultIsThatOfAnyOtherTransaction() {
        write("1", "a", "c");

        // A limit takes the transaction off the short path.
        TxnRequest general = gets(1, "c", "b", "a");
        TxnRequest brief = gets(0, "c", "b", "a");

        assertThat(MultiGet.of(general.getTxn())).isNull();
        assertThat(MultiGet.of(brief.getTxn())).isNotNull();
        assertThat(node().kv().txn(brief)).isEqualTo(node().kv().txn(general));
    }

    @Test
    void allKeysAreReadAtOneRevision() {
        write("0", "a", "b", "c");
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> IntStream.rangeClosed(1, 150).forEach(i -> write("" + i, "a", "b", "c")),
                task -> new Thread(task).start());

        do {
            TxnResponse response = node().kv().txn(gets(0, "a", "b", "c"));
            assertThat(response.getResult().getResultsList())
                    .extracting(result -> result.getRange().getEntries(0).getModRevision())
                    .containsOnly(response.getHeader().getRevision());
        } while (!writer.isDone());
        writer.join();
    }

    private void write(String value, String... keys) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (String key : keys) {
            request.getTxnBuilder()
                    .addThenBuilder()
                    .getPutBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8(value));
        }
        node().kv().txn(request.build());
    }

    private static TxnRequest gets(int limit, String... keys) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        request.getReadBuilder().setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE);
        for (String key : keys) {
            request.getTxnBuilder()
                    .addThenBuilder()
                    .getRangeBuilder()
                    .setLimit(limit)
                    .getKeysBuilder()
                    .setKey(ByteString.copyFromUtf8(key));
        }
        return request.build();
    }
}
