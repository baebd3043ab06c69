package dev.store.server.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.ReadOptions;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.kernel.collections.BoundedMap;
import dev.store.server.kernel.http.EncodedBody;
import dev.store.server.kernel.http.ResponseCache;
import dev.store.server.kernel.read.Reads;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Caches the encoded lists of keys under a prefix until one of those keys changes. Many clients usually read the same prefix, and a
 * listing by separator would otherwise cost far more than it returns. Thread-safe.
 */
final class KeyListCache {
    /** A shorter list costs less than the check of a cached one. */
    private static final int MIN_ENTRIES = 32;

    private static final int MAX_LISTS = 1_000;
    private static final int MAX_KEY_BYTES = 512;

    /** @param separator empty unless only keys are listed */
    record Key(String namespace, ByteString prefix, boolean keysOnly, String separator) {}

    /** A response without its index, and what the index is computed from. */
    record Listing(ConsulResponse response, BlockingIndexCache.ReadSummary summary, long modifyIndex) {}

    /** @param readAt the version of the cached response; the summary has the last revision at which it was checked */
    private record Known(long readAt, BlockingIndexCache.ReadSummary summary, long modifyIndex) {}

    private final Map<Key, Known> known = Collections.synchronizedMap(BoundedMap.lru(MAX_LISTS));
    private final ResponseCache<Key> responses = new ResponseCache<>();

    /** For a {@link dev.store.server.consul.request.BlockingQueries.Query}: returns the cached list if it is current, or else reads it. */
    CompletableFuture<Listing> list(
            ConsulRequest request, ReadOptions read, Key key, Function<KvEntries, ConsulResponse> render) {
        boolean cacheable =
                !request.params().has("pretty") && key.prefix.size() + key.separator.length() <= MAX_KEY_BYTES;
        Known last = cacheable ? known.get(key) : null;
        EncodedBody body = last == null ? null : responses.find(key, last.readAt);
        if (last == null || body == null) {
            return read(request, read, key, render, cacheable);
        }
        return revision(request, read, key)
                .thenCompose(revision -> isCurrent(request, key, last, revision)
                        .thenCompose(current -> current
                                ? CompletableFuture.completedFuture(reuse(request, key, last, body, revision))
                                : read(request, Reads.LOCAL, key, render, true)));
    }

    private static CompletableFuture<Boolean> isCurrent(ConsulRequest request, Key key, Known last, long revision) {
        long checkedAt = last.summary.revision();
        // Reading the list again costs less than reading more revisions than it has keys.
        return revision - checkedAt > last.summary.count()
                ? CompletableFuture.completedFuture(false)
                : request.backend().isUnchanged(request, key.prefix, checkedAt, revision);
    }

    /** This read is authorized like that of the whole list. */
    private static CompletableFuture<Long> revision(ConsulRequest request, ReadOptions read, Key key) {
        RangeRequest probe = RangeRequest.newBuilder()
                .setNamespace(request.namespace())
                .setRead(read)
                .setRange(Range.newBuilder()
                        .setKeys(CompanionKeys.prefix(key.prefix))
                        .setKeysOnly(true)
                        .setLimit(1))
                .build();
        return request.callWithoutDeadline(KVGrpc.getRangeMethod(), probe)
                .thenApply(response -> response.getResult().getRevision());
    }

    private Listing reuse(ConsulRequest request, Key key, Known last, EncodedBody body, long revision) {
        BlockingIndexCache.ReadSummary summary = new BlockingIndexCache.ReadSummary(
                Math.max(revision, last.summary.revision()), last.summary.newest(), last.summary.count());
        known.replace(key, last, new Known(last.readAt, summary, last.modifyIndex));
        return new Listing(ConsulResponse.serializedJson(body.plain(request.context())), summary, last.modifyIndex);
    }

    private CompletableFuture<Listing> read(
            ConsulRequest request,
            ReadOptions read,
            Key key,
            Function<KvEntries, ConsulResponse> render,
            boolean cacheable) {
        return KvEntries.read(request, read, CompanionKeys.prefix(key.prefix), key.keysOnly)
                .thenCompose(entries -> {
                    Known now = new Known(
                            entries.revision(), BlockingIndexCache.ReadSummary.of(entries), entries.modifyIndex());
                    ConsulResponse response = render.apply(entries);
                    CompletableFuture<ConsulResponse> sent = response.completed();
                    if (cacheable && entries.all().size() >= MIN_ENTRIES) {
                        known.put(key, now);
                        sent = response.cached(request.context(), responses, key, now.readAt);
                    }
                    return sent.thenApply(encoded -> new Listing(encoded, now.summary, now.modifyIndex));
                });
    }
}
