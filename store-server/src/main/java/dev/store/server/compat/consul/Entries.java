package dev.store.server.compat.consul;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnRequest;
import dev.store.server.core.http.LargeBodies;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The KV entries that a request selects, all read at one revision. */
final class Entries {
    /** The same limit as for an etcd range response. */
    private static final long MAX_BYTES = dev.store.api.Limits.ETCD_RANGE_BYTES;

    private static final int PAGE_BYTES = dev.store.api.Limits.PAGE_BYTES;

    /** The JSON size of an entry without its key and value. */
    private static final int FRAME_BYTES = 150;

    private final Map<ByteString, Entry> found = new LinkedHashMap<>();
    private long bytes;
    private long revision;
    private long newest;

    private Entries() {}

    /**
     * Reads the entries for a {@link Waits.Query}.
     *
     * @param keysOnly whether to omit the values
     */
    static CompletableFuture<Entries> read(Ask ask, ReadOptions read, KeySelector keys, boolean keysOnly) {
        Range range = Range.newBuilder()
                .setKeys(keys)
                .setKeysOnly(keysOnly)
                // The first page is small, because a large response must first reserve memory from LargeBodies.
                .setMaxBytes(LargeBodies.BYTES)
                .build();
        return new Entries().page(ask, read, range);
    }

    /** Reads a key and its companion keys as separate ranges of one transaction. */
    static CompletableFuture<Entries> readParts(Ask ask, ReadOptions read, List<KeySelector> parts) {
        TxnRequest.Builder request =
                TxnRequest.newBuilder().setNamespace(ask.namespace()).setRead(read);
        parts.forEach(keys ->
                request.getTxnBuilder().addThenBuilder().getRangeBuilder().setKeys(keys));
        return ask.call(KVGrpc.getTxnMethod(), request.build()).thenApply(response -> {
            Entries entries = new Entries();
            entries.revision = response.getHeader().getRevision();
            response.getResult()
                    .getResultsList()
                    .forEach(part -> part.getRange().getEntriesList().forEach(entries::add));
            LargeBodies.need(ask.context(), entries.weight());
            return entries;
        });
    }

    private CompletableFuture<Entries> page(Ask ask, ReadOptions read, Range range) {
        RangeRequest request = RangeRequest.newBuilder()
                .setNamespace(ask.namespace())
                .setRead(read)
                .setRange(range)
                .build();
        return ask.call(KVGrpc.getRangeMethod(), request).thenCompose(response -> {
            RangeResult result = response.getResult();
            revision = Math.max(result.getRevision(), response.getHeader().getRevision());
            result.getEntriesList().forEach(this::add);
            if (result.getContinuation().isEmpty()) {
                LargeBodies.need(ask.context(), weight());
                return CompletableFuture.completedFuture(this);
            }
            if (range.getMaxBytes() < PAGE_BYTES) {
                LargeBodies.need(ask.context(), LargeBodies.BYTES);
                // Start again, because a continuation token is valid only for one page size.
                return new Entries()
                        .page(
                                ask,
                                read,
                                range.toBuilder().setMaxBytes(PAGE_BYTES).build());
            }
            if (weight() > MAX_BYTES) {
                throw new ConsulException(
                        413,
                        "result: more than " + MAX_BYTES + " bytes (expected: a smaller result; use a longer prefix)");
            }
            return page(
                    ask,
                    read,
                    range.toBuilder().setContinuation(result.getContinuation()).build());
        });
    }

    private void add(KeyValue entry) {
        collect(found, entry);
        if (!OwnKeys.isHidden(entry.getKey())) {
            bytes += entry.getKey().size() + entry.getValue().size();
            newest = Math.max(newest, entry.getModRevision());
        }
    }

    /** Adds a stored key to the entries. A companion key must come after its key, and becomes a part of that entry. */
    static void collect(Map<ByteString, Entry> entries, KeyValue stored) {
        ByteString key = stored.getKey();
        if (!OwnKeys.isHidden(key)) {
            entries.put(key, new Entry(stored));
        } else if (!key.startsWith(OwnKeys.SESSIONS)) {
            entries.computeIfPresent(OwnKeys.of(key), (of, known) -> known.with(stored));
        }
    }

    Collection<Entry> all() {
        return found.values();
    }

    /** Discards all entries except the one with this key. */
    void keep(ByteString key) {
        found.keySet().removeIf(other -> !other.equals(key));
    }

    /** The highest {@code ModifyIndex}; 0 if there are no entries. */
    long modifyIndex() {
        return found.values().stream().mapToLong(Entry::modifyIndex).max().orElse(0);
    }

    /** The estimated size of the entries as JSON, in bytes. */
    long weight() {
        return bytes + (long) FRAME_BYTES * found.size();
    }

    /** The revision that was read. */
    long revision() {
        return revision;
    }

    /** The highest mod revision of the entries; 0 if there are none. */
    long newest() {
        return newest;
    }
}
