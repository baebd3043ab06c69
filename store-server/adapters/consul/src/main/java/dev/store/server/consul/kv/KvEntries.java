package dev.store.server.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.KvEntry;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.memory.ResponseMemory;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The KV entries that a request selects, all read at one revision. */
final class KvEntries {
    /** The same limit as for an etcd range response. */
    private static final long MAX_BYTES = dev.store.api.Limits.ETCD_RANGE_BYTES;

    private static final int PAGE_BYTES = dev.store.api.Limits.PAGE_BYTES;

    /** The JSON size of an entry without its key and value. */
    private static final int OVERHEAD_BYTES = 150;

    private final Map<ByteString, KvEntry> found = new LinkedHashMap<>();
    private long bytes;
    private long revision;
    private long newestModRevision;

    private KvEntries() {}

    /**
     * Reads the entries for a {@link dev.store.server.consul.request.BlockingQueries.Query}.
     *
     * @param keysOnly whether to omit the values
     */
    static CompletableFuture<KvEntries> read(
            ConsulRequest request, ReadOptions read, KeySelector keys, boolean keysOnly) {
        Range range = Range.newBuilder()
                .setKeys(keys)
                .setKeysOnly(keysOnly)
                // The first page is small, because a large response must first reserve memory from LargeHttpResponses.
                .setMaxBytes(LargeHttpResponses.BYTES)
                .build();
        return new KvEntries().page(request, read, range);
    }

    /** Reads a key with its flags and its holder. */
    static CompletableFuture<KvEntries> readKey(ConsulRequest request, ReadOptions read, ByteString key) {
        TxnRequest.Builder storeRequest =
                TxnRequest.newBuilder().setNamespace(request.namespace()).setRead(read);
        Txn.Builder txn = Txn.newBuilder();
        for (ByteString part : List.of(key, CompanionKeys.meta(key), CompanionKeys.holder(key))) {
            txn.addThen(TxnOp.newBuilder().setRange(Range.newBuilder().setKeys(CompanionKeys.only(part))));
        }
        storeRequest.setTxn(txn);
        return request.callWithoutDeadline(KVGrpc.getTxnMethod(), storeRequest.build())
                .thenApply(response -> {
                    KvEntries entries = new KvEntries();
                    entries.revision = response.getHeader().getRevision();
                    response.getResult()
                            .getResultsList()
                            .forEach(part -> part.getRange().getEntriesList().forEach(entries::add));
                    LargeHttpResponses.need(request.context(), entries.estimatedBytes());
                    return entries;
                });
    }

    private CompletableFuture<KvEntries> page(ConsulRequest request, ReadOptions read, Range range) {
        RangeRequest storeRequest = RangeRequest.newBuilder()
                .setNamespace(request.namespace())
                .setRead(read)
                .setRange(range)
                .build();
        return request.call(KVGrpc.getRangeMethod(), storeRequest).thenCompose(response -> {
            RangeResult result = response.getResult();
            // The header of a later page has the current revision, but all pages show that of the first.
            revision = result.getRevision();
            result.getEntriesList().forEach(this::add);
            if (result.getContinuation().isEmpty()) {
                LargeHttpResponses.need(request.context(), estimatedBytes());
                return CompletableFuture.completedFuture(this);
            }
            if (range.getMaxBytes() < PAGE_BYTES) {
                LargeHttpResponses.need(request.context(), LargeHttpResponses.BYTES);
                // Start again, because a continuation token is valid only for one page size.
                return new KvEntries()
                        .page(
                                request,
                                read,
                                range.toBuilder().setMaxBytes(PAGE_BYTES).build());
            }
            long maxBytes = Math.min(MAX_BYTES, ResponseMemory.ofProcess().rangeBytes() / 3 * 2);
            if (estimatedBytes() > maxBytes) {
                throw new ConsulException(
                        413,
                        "result: more than " + maxBytes + " bytes (expected: a smaller result; use a longer prefix)");
            }
            return page(
                    request,
                    read,
                    range.toBuilder().setContinuation(result.getContinuation()).build());
        });
    }

    private void add(KeyValue entry) {
        if (collect(found, entry)) {
            bytes += entry.getKey().size() + entry.getValue().size();
            newestModRevision =
                    Math.max(newestModRevision, Math.max(entry.getModRevision(), entry.getImportRevision()));
        }
    }

    /** Adds a stored key to the entries. A companion key must come after its key, and becomes a part of that entry. Returns whether it is an entry itself. */
    static boolean collect(Map<ByteString, KvEntry> entries, KeyValue stored) {
        ByteString key = stored.getKey();
        if (!CompanionKeys.isHidden(key)) {
            entries.put(key, new KvEntry(stored));
            return true;
        }
        if (!key.startsWith(CompanionKeys.SESSIONS)) {
            entries.computeIfPresent(CompanionKeys.of(key), (of, known) -> known.with(stored));
        }
        return false;
    }

    Collection<KvEntry> all() {
        return found.values();
    }

    /** The highest {@code ModifyIndex}; 0 if there are no entries. */
    long modifyIndex() {
        return found.values().stream().mapToLong(KvEntry::modifyIndex).max().orElse(0);
    }

    /** The estimated size of the entries as JSON, in bytes. */
    long estimatedBytes() {
        return bytes + (long) OVERHEAD_BYTES * found.size();
    }

    /** The revision that was read. */
    long revision() {
        return revision;
    }

    /** The revision of the last put or import of an entry; 0 if there are none. */
    long newestModRevision() {
        return newestModRevision;
    }
}
