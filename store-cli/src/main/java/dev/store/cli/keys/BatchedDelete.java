package dev.store.cli.keys;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.DeleteResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResult;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.OperationIds;
import java.util.function.LongConsumer;

/**
 * Deletes more keys than one write may change. It deletes them in batches in key order, each at a separate revision.
 */
final class BatchedDelete {
    /** Members accept larger deletes, but those can block all other writes for seconds. */
    static final int MAX_KEYS_PER_WRITE = 100_000;

    private final BlockingClient client;
    private final DeleteRequest original;
    private final LongConsumer progress;

    /**
     * Prepares a batched delete.
     *
     * @param original the request that is too large for one write
     * @param progress receives the number of keys deleted so far
     */
    BatchedDelete(BlockingClient client, DeleteRequest original, LongConsumer progress) {
        this.client = client;
        this.original = original;
        this.progress = progress;
    }

    /** Returns how many keys the request would delete. */
    static long count(BlockingClient client, DeleteRequest deletion) {
        RangeRequest request = RangeRequest.newBuilder()
                .setNamespace(deletion.getNamespace())
                .setRange(Range.newBuilder()
                        .setKeys(deletion.getDelete().getKeys())
                        .setCountOnly(true))
                .build();
        return client.unary(KVGrpc.getRangeMethod(), request).getResult().getCount();
    }

    /** Deletes all batches, and returns the last response with the total number of deleted keys. */
    DeleteResponse run() {
        KeySpan span = span(original.getDelete().getKeys());
        ByteString from = span.getStart();
        long deleted = 0;
        while (true) {
            RangeResult page = page(from, span.getEnd());
            // A bound may not be longer than a key, so a batch stops before the last key of its page. The next batch
            // starts at that key.
            ByteString to =
                    page.getMore() ? page.getEntries(page.getEntriesCount() - 1).getKey() : span.getEnd();
            DeleteResponse response = client.unary(
                    KVGrpc.getDeleteMethod(),
                    original.toBuilder()
                            .setOperation(OperationIds.next())
                            .setDelete(Delete.newBuilder(original.getDelete()).setKeys(keys(from, to)))
                            .build());
            deleted += response.getResult().getDeleted();
            progress.accept(deleted);
            if (!page.getMore()) {
                return response.toBuilder()
                        .setResult(response.getResult().toBuilder().setDeleted(deleted))
                        .build();
            }
            from = to;
        }
    }

    private RangeResult page(ByteString from, ByteString to) {
        Range range = Range.newBuilder()
                .setKeys(keys(from, to))
                .setKeysOnly(true)
                .setLimit(Limits.PAGE_ENTRIES)
                .build();
        RangeRequest request = RangeRequest.newBuilder()
                .setNamespace(original.getNamespace())
                .setRange(range)
                .build();
        return client.unary(KVGrpc.getRangeMethod(), request).getResult();
    }

    private static KeySelector keys(ByteString from, ByteString to) {
        return KeySelector.newBuilder()
                .setSpan(KeySpan.newBuilder().setStart(from).setEnd(to))
                .build();
    }

    private static KeySpan span(KeySelector keys) {
        return keys.hasPrefix()
                ? KeySpan.newBuilder()
                        .setStart(keys.getPrefix())
                        .setEnd(successor(keys.getPrefix()))
                        .build()
                : keys.getSpan();
    }

    /** Returns the first key after all keys with this prefix, or an empty key if there is none. */
    private static ByteString successor(ByteString prefix) {
        int size = prefix.size();
        while (size > 0 && prefix.byteAt(size - 1) == (byte) 0xff) {
            size--;
        }
        if (size == 0) {
            return ByteString.EMPTY;
        }
        byte[] next = prefix.substring(0, size).toByteArray();
        next[size - 1]++;
        return ByteString.copyFrom(next);
    }
}
