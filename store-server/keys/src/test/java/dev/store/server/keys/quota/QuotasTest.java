package dev.store.server.keys.quota;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.NamespaceUse;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.WatchCancel;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that quotas are enforced, and that they do not affect other namespaces. */
class QuotasTest extends OneNode {
    private static final String OTHER = "other";

    @Test
    void noKeyIsAddedPastTheLimitUntilOneIsDeleted() {
        put("a", 1);
        put("b", 1);
        limit(Quota.newBuilder().setKeys(2));
        awaitRefusal("more");

        StoreException refused = Objects.requireNonNull(refusal(() -> put("c", 1)));
        assertThat(refused.code()).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
        assertThat(refused.details()).containsEntry("limit", "2").containsKey("used");
        assertThat(refused).hasMessageContaining("keys of namespace \"" + namespace() + "\"");
        assertThat(refusal(() -> put("a", 5))).isNull();
        assertThat(refusal(() -> putIn(OTHER, "c", 1))).isNull();

        delete("");
        assertThat(refusal(() -> put("c", 1))).isNull();
    }

    @Test
    void noBytesAreAddedPastTheLimit() {
        put("a", 1_000);
        limit(Quota.newBuilder().setBytes(1_100));
        awaitRefusal("a");

        assertThat(refusal(() -> put("a", 1_200))).hasMessageContaining("bytes of namespace");
        assertThat(refusal(() -> put("a", 500))).isNull();
        assertThat(refusal(() -> putIn(OTHER, "a", 1_200))).isNull();
    }

    @Test
    void noLeaseIsGrantedPastTheLimit() {
        limit(Quota.newBuilder().setLeases(1));

        assertThat(refusal(() -> grant(namespace()))).isNull();
        assertThat(refusal(() -> grant(namespace()))).hasMessageContaining("leases of namespace");
        assertThat(refusal(() -> grant(OTHER))).isNull();
    }

    @Test
    void noWatchIsOpenedPastTheLimit() throws InterruptedException {
        limit(Quota.newBuilder().setWatches(1));
        BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        StreamObserver<WatchRequest> stream = node().watch().watch(into(responses));

        stream.onNext(watch(namespace(), 1));
        assertThat(responses.take().hasCanceled()).isFalse();
        stream.onNext(watch(namespace(), 2));
        assertThat(responses.take().getCanceled().getReason()).isEqualTo("QUOTA_EXCEEDED");
        stream.onNext(watch(OTHER, 3));
        assertThat(responses.take().hasCanceled()).isFalse();

        stream.onNext(WatchRequest.newBuilder()
                .setCancel(WatchCancel.newBuilder().setWatchId(1))
                .build());
        assertThat(responses.take().getCanceled().getReason()).isEqualTo("CANCELED");
        stream.onNext(watch(namespace(), 4));
        assertThat(responses.take().hasCanceled()).isFalse();
        stream.onCompleted();
    }

    @Test
    void writesAboveTheRateFailWithARetryDelay() {
        limit(Quota.newBuilder().setChangesPerSecond(1));
        StoreException refused = null;
        while (refused == null) {
            refused = refusal(() -> put("a", 1));
        }

        assertThat(refused.code()).isEqualTo(ErrorCode.QUOTA_RATE);
        assertThat(Integer.parseInt(refused.details().get("retry_after_ms"))).isBetween(1, 1_000);
        for (int i = 0; i < 5; i++) {
            delete("a");
            putIn(OTHER, "a", 1);
        }
    }

    @Test
    void usageIsListedWithEachQuota() {
        put("a", 9);
        putIn(OTHER, "a", 9);
        limit(Quota.newBuilder().setKeys(7));

        TestCluster.await("the limit is shown", () -> find(false, namespace()) != null);
        NamespaceUse limited = find(false, namespace());
        assertThat(limited).isNotNull();
        assertThat(limited.getQuota().getKeys()).isEqualTo(7);
        assertThat(limited.getUsed().getKeys()).isEqualTo(1);
        assertThat(limited.getUsed().getBytes()).isEqualTo(10);
        assertThat(find(false, OTHER)).isNull();
        assertThat(find(true, OTHER)).isNotNull();

        limit(Quota.newBuilder());
        TestCluster.await("the limit is gone", () -> find(false, namespace()) == null);
    }

    private String namespace() {
        return name().toLowerCase(Locale.ROOT);
    }

    private @Nullable NamespaceUse find(boolean all, String namespace) {
        return QuotasGrpc.newBlockingStub(node().channel())
                .listQuotas(ListQuotasRequest.newBuilder().setAll(all).build())
                .getNamespacesList()
                .stream()
                .filter(use -> use.getNamespace().equals(namespace))
                .findFirst()
                .orElse(null);
    }

    /** Waits for a rejection, because existing usage is counted in the background. */
    private void awaitRefusal(String key) {
        TestCluster.await("the namespace is counted", () -> {
            StoreException refused = refusal(() -> put(key, 2_000));
            if (refused == null) {
                // Not counted yet, so restore the previous value.
                put(key, 1_000);
                delete("more");
            }
            return refused != null;
        });
    }

    @Test
    void aQuotaIsReplacedOnlyIfItIsTheExpectedOne() {
        Quota none = Quota.getDefaultInstance();
        Quota small = Quota.newBuilder().setKeys(1).build();
        Quota large = Quota.newBuilder().setKeys(9).build();

        assertThat(conflictOfReplacing(small, large)).isEqualTo(none);
        assertThat(conflictOfReplacing(none, small)).isNull();
        assertThat(conflictOfReplacing(none, large)).isEqualTo(small);
        assertThat(conflictOfReplacing(large, none)).isEqualTo(small);
        assertThat(conflictOfReplacing(small, large)).isNull();
        assertThat(conflictOfReplacing(large, none)).isNull();
        assertThat(conflictOfReplacing(none, none)).isNull();
    }

    private @Nullable Quota conflictOfReplacing(Quota expected, Quota quota) {
        var response = QuotasGrpc.newBlockingStub(node().channel())
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace(namespace())
                        .setExpected(expected)
                        .setQuota(quota)
                        .build());
        return response.hasConflict() ? response.getConflict() : null;
    }

    private void limit(Quota.Builder quota) {
        var _ = QuotasGrpc.newBlockingStub(node().channel())
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace(namespace())
                        .setQuota(quota)
                        .build());
    }

    private long put(String key, int bytes) {
        return putIn(namespace(), key, bytes);
    }

    private long putIn(String namespace, String key, int bytes) {
        return node().kv()
                .put(PutRequest.newBuilder()
                        .setNamespace(namespace)
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFrom(new byte[bytes])))
                        .build())
                .getHeader()
                .getRevision();
    }

    /**
     * @param prefix the prefix of the keys to delete
     */
    private void delete(String prefix) {
        var _ = node().kv()
                .delete(DeleteRequest.newBuilder()
                        .setNamespace(namespace())
                        .setDelete(Delete.newBuilder()
                                .setAll(prefix.isEmpty())
                                .setKeys(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix))))
                        .build());
    }

    private long grant(String namespace) {
        return node().leases()
                .grant(LeaseGrantRequest.newBuilder()
                        .setNamespace(namespace)
                        .setTtlMs(60_000)
                        .build())
                .getLeaseId();
    }

    private static WatchRequest watch(String namespace, long id) {
        return WatchRequest.newBuilder()
                .setCreate(WatchCreate.newBuilder()
                        .setNamespace(namespace)
                        .setWatchId(id)
                        .setKeys(KeySelector.newBuilder().setPrefix(ByteString.EMPTY)))
                .build();
    }

    private static @Nullable StoreException refusal(Supplier<Long> call) {
        try {
            assertThat(call.get()).isPositive();
            return null;
        } catch (StatusRuntimeException e) {
            return GrpcErrors.fromGrpc(e);
        }
    }

    private static <A> StreamObserver<A> into(BlockingQueue<A> responses) {
        return new StreamObserver<>() {
            @Override
            public void onNext(A response) {
                responses.add(response);
            }

            @Override
            public void onError(Throwable failure) {
                // The stream closes when the node stops.
            }

            @Override
            public void onCompleted() {
                // The test closed the stream.
            }
        };
    }
}
