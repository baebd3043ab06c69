package dev.store.server.etcd.kv;

import static dev.store.server.etcd.EtcdStubs.bytes;
import static dev.store.server.etcd.EtcdStubs.deleteOf;
import static dev.store.server.etcd.EtcdStubs.op;
import static dev.store.server.etcd.EtcdStubs.putOf;
import static dev.store.server.etcd.EtcdStubs.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.etcd.EtcdErrorAssertions;
import dev.store.server.etcd.OneEtcdNode;
import dev.store.server.etcd.v3.KeyValue;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RangeRequest.SortOrder;
import dev.store.server.etcd.v3.RangeResponse;
import dev.store.server.etcd.v3.RangeStreamResponse;
import dev.store.server.etcd.v3.ResponseHeader;
import dev.store.server.etcd.v3.TxnRequest;
import io.grpc.Status.Code;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests ranges that exceed one page, and {@code RangeStream}. */
class LargeRangeTest extends OneEtcdNode {
    private static final int PAGE_BYTES = 3_500;
    private static final int MAX_BYTES = 8_000;

    private final Semaphore oversized = new Semaphore(1);

    @AfterEach
    void deleteKeys() {
        etcd.kv().deleteRange(deleteOf(name, end()).build());
    }

    @Test
    void aRangeWithALimitEndsAtThePageSizeAndSaysThatThereIsMore() throws Exception {
        fill(10, 1_000);
        List<Integer> pageSizes = new ArrayList<>();
        RangeRequest.Builder next = all().setLimit(10_000);
        RangeResponse page;
        do {
            page = read(next);
            assertThat(page.getCount()).isEqualTo(10L - 3L * pageSizes.size());
            pageSizes.add(page.getKvsCount());
            next.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(bytes("\0")));
        } while (page.getMore());

        assertThat(pageSizes).containsExactly(3, 3, 3, 1);
    }

    @Test
    void aRangeWithoutALimitIsWholeOrFails() throws Exception {
        fill(7, 1_000);
        assertThat(read(all()).getKvsCount()).isEqualTo(7);

        oversized.acquire();
        assertRefused(all(), ErrorCode.OVERLOADED);
        oversized.release();

        fill(10, 1_000);
        assertRefused(all(), ErrorCode.RESULT_TOO_LARGE);
        assertRefused(all().setSortOrder(SortOrder.DESCEND).setLimit(9), ErrorCode.RESULT_TOO_LARGE);
        assertThat(oversized.availablePermits()).isEqualTo(1);
    }

    @Test
    void aSortedRangeNeedsMemoryOnlyForItsLimit() throws Exception {
        fill(10, 1_000);

        RangeResponse last = read(all().setSortOrder(SortOrder.DESCEND).setLimit(2));

        assertThat(last.getKvsList()).extracting(KeyValue::getKey).containsExactly(bytes(key("9")), bytes(key("8")));
        assertThat(last.getCount()).isEqualTo(10);
    }

    @Test
    void aPageCanContinueAfterAKeyOfTheMaximumLength() {
        String longest = key("a".repeat(Limits.KEY_BYTES - key("").length()));
        etcd.put(longest, "");
        etcd.put(key("b"), "");

        assertThat(etcd.kv().range(rangeOf(longest + "\0", end()).build()).getKvsList())
                .extracting(KeyValue::getKey)
                .containsExactly(bytes(key("b")));
    }

    @Test
    void theChunksOfAStreamAddUpToTheRangeAtItsFirstRevision() {
        fill(10, 300_000);
        for (RangeRequest.Builder request : List.of(all(), all().setLimit(5), all().setCountOnly(true))) {
            RangeResponse expected = etcd.kv().range(request.build());
            Iterator<RangeStreamResponse> chunks = etcd.kv().rangeStream(request.build());
            RangeResponse.Builder merged = chunks.next().getRangeResponse().toBuilder();
            etcd.put(key("9"), "changed during the stream");
            while (chunks.hasNext()) {
                assertThat(merged.hasHeader()).isFalse();
                RangeResponse chunk = chunks.next().getRangeResponse();
                assertThat(chunk.getKvsCount()).isBetween(1, 2);
                merged.mergeFrom(chunk);
            }
            assertThat(merged.build().equals(expected)).as("%s", request).isTrue();
        }
    }

    @Test
    void aStreamRefusesSortingAndFilters() {
        EtcdErrorAssertions.expect(
                () -> etcd.kv()
                        .rangeStream(all().setSortOrder(SortOrder.DESCEND).build())
                        .next(),
                Code.UNIMPLEMENTED,
                "RangeStream does not support custom sort orders");
        EtcdErrorAssertions.expect(
                () -> etcd.kv().rangeStream(all().setMinModRevision(1).build()).next(),
                Code.UNIMPLEMENTED,
                "RangeStream does not support revision filters");
    }

    @Test
    void transactionsAndDeletionsReturnAllKeys() {
        fill(10, 500_000);
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(op(all()));

        RangeResponse read = etcd.kv().txn(txn.build()).getResponses(0).getResponseRange();
        RangeResponse inWrite = etcd.kv()
                .txn(txn.addSuccess(op(putOf(key("new"), ""))).build())
                .getResponses(0)
                .getResponseRange();
        int deleted = etcd.kv()
                .deleteRange(deleteOf(name, end()).setPrevKv(true).build())
                .getPrevKvsCount();

        assertThat(List.of(read.getKvsCount(), inWrite.getKvsCount(), deleted)).containsExactly(10, 10, 11);
        assertThat(read.getMore() || inWrite.getMore()).isFalse();
    }

    private void fill(int keys, int valueBytes) {
        for (int i = 0; i < keys; i++) {
            etcd.put(key(Integer.toString(i)), "x".repeat(valueBytes));
        }
    }

    private RangeRequest.Builder all() {
        return rangeOf(name, end());
    }

    private RangeResponse read(RangeRequest.Builder request) throws InvalidProtocolBufferException {
        try (KeyspaceView view = node.server().replica().view();
                RangeBudget budget = new RangeBudget(PAGE_BYTES, MAX_BYTES, oversized)) {
            return RangeResponse.parseFrom(
                    RangeReads.encoded(view, request.build(), ResponseHeader.getDefaultInstance(), budget));
        }
    }

    private void assertRefused(RangeRequest.Builder request, ErrorCode code) {
        assertThatThrownBy(() -> read(request))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
