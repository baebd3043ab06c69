package dev.store.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.server.etcd.EtcdStubs;
import dev.store.server.etcd.v3.PutRequest;
import dev.store.server.etcd.v3.RequestOp;
import dev.store.server.etcd.v3.TxnRequest;
import dev.store.server.testing.TestCluster;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a small request that would make every member write more than the write size limit. The request is a transaction
 * whose puts use {@code ignore_value}, and so rewrite many large stored values.
 */
@Timeout(120)
@Tag("slow")
class LargeWriteTest {
    private static final int KEYS = Limits.WRITE_BYTES / 3 / Limits.VALUE_BYTES + 1;

    @TempDir
    Path directory;

    @Test
    void isRefusedByEachInterfaceWithTheSameReason() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of("http.listen", "127.0.0.1:0"))) {
            EtcdStubs etcd = new EtcdStubs(cluster.node(0).channel());
            TxnRequest.Builder keep = TxnRequest.newBuilder();
            Txn.Builder same = Txn.newBuilder();
            for (int i = 0; i < KEYS; i++) {
                ByteString key = ByteString.copyFromUtf8("large" + i);
                var _ = etcd.kv()
                        .put(PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(ByteString.copyFrom(new byte[Limits.VALUE_BYTES]))
                                .build());
                keep.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(key).setIgnoreValue(true)));
                same.addThen(
                        TxnOp.newBuilder().setPut(Put.newBuilder().setKey(key).setKeepValue(true)));
            }

            StatusRuntimeException refused = refusal(etcd, keep.build());
            assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(refused.getStatus().getDescription())
                    .contains("changes: more than " + Limits.WRITE_BYTES + " bytes", "nothing was changed");

            StatusRuntimeException own = catchThrowableOfType(
                    StatusRuntimeException.class,
                    () -> dev.store.api.v1.KVGrpc.newBlockingStub(
                                    cluster.node(0).channel())
                            .txn(dev.store.api.v1.TxnRequest.newBuilder()
                                    .setTxn(same)
                                    .build()));
            assertThat(GrpcErrors.fromGrpc(own).code()).isEqualTo(ErrorCode.TOO_LARGE);

            HttpResponse<String> json = HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:"
                                            + cluster.node(0).server().httpPort() + "/v3/kv/txn"))
                                    .POST(HttpRequest.BodyPublishers.ofString(
                                            JsonFormat.printer().print(keep)))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(json.statusCode()).isEqualTo(400);
            assertThat(json.body()).contains("changes: more than " + Limits.WRITE_BYTES);
        }
    }

    private static StatusRuntimeException refusal(EtcdStubs etcd, TxnRequest txn) {
        return catchThrowableOfType(
                StatusRuntimeException.class, () -> etcd.kv().txn(txn));
    }
}
