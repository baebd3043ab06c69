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
import dev.store.server.kernel.http.SingleFlight;
import dev.store.server.kernel.read.Reads;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Caches encoded lists that are made from the keys under a prefix, until those keys change. Many clients usually read the same prefix, and a
 * listing by separator or by a session's node would otherwise cost far more than it returns. Thread-safe.
 */
public final class KeyListCache {

    /** A shorter list costs less than the check of a cached one. */
    private static final int MIN_ENTRIES = 32;

    private static final int MAX_LISTS = 1_000;
    private static final int MAX_KEY_BYTES = 512;

    /**
     * Identifies a list.
     *
     * @param keysOnly whether it shows no values
     * @param selection what else decides its content, such as a separator
     */
    public record Key(String namespace, ByteString prefix, boolean keysOnly, String selection) {}

    /** A response without its index, and what the index is computed from. */
    public record Listing(ConsulResponse response, BlockingIndexCache.ReadSummary summary, long modifyIndex) {}

    /** @param readAt the version of the cached response; the summary has the last revision at which it was checked */
    private record Known(long readAt, BlockingIndexCache.ReadSummary summary, long modifyIndex) {}

    private final Map<Key, Known> known = Collections.synchronizedMap(BoundedMap.lru(MAX_LISTS));
    private final ResponseCache<Key> responses = new ResponseCache<>();
    private final SingleFlight<Key> builds = new SingleFlight<>();

    /**
     * For a {@link dev.store.server.consul.request.BlockingQueries.Query}: returns the cached list if it is current, or else reads it.
     *
     * @param source it must give the same list to each caller that may read the prefix
     */
    public CompletableFuture<Listing> list(
            ConsulRequest request,
            ReadOptions read,
            Key key,
            Function<ReadOptions, CompletableFuture<Listing>> source) {
        if (request.params().has("pretty") || key.prefix.size() + key.selection.length() > MAX_KEY_BYTES) {
            return source.apply(read);
        }
        if (!known.containsKey(key)) {
            return source.apply(read).thenCompose(listing -> keep(request, key, listing));
        }
        return revision(request, read, key).thenCompose(revision -> atLeast(request, key, revision, source));
    }

    /** Returns the list at a revision that this member has reached, or at a later one. */
    private CompletableFuture<Listing> atLeast(
            ConsulRequest request, Key key, long revision, Function<ReadOptions, CompletableFuture<Listing>> source) {
        Supplier<CompletableFuture<Listing>> build = () -> builds.run(
                request.context(),
                key,
                revision,
                () -> source.apply(Reads.LOCAL).thenCompose(listing -> keep(request, key, listing)),
                _ -> atLeast(request, key, revision, source));
        Known last = known.get(key);
        if (last == null) {
            return source.apply(Reads.LOCAL);
        }
        EncodedBody body = responses.find(key, last.readAt);
        long checkedAt = last.summary.revision();
        // Reading the list again costs less than reading more revisions than it has keys.
        if (body == null || revision - checkedAt > last.summary.count()) {
            return build.get();
        }
        return request.backend()
                .lastOverwrite(request, key.prefix, checkedAt, revision)
                .thenCompose(overwrite -> overwrite.isPresent() && (key.keysOnly || overwrite.getAsLong() == 0)
                        ? CompletableFuture.completedFuture(
                                reuse(request, key, last, body, revision, overwrite.getAsLong()))
                        : build.get());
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

    /** @param overwrite the revision of the last write that the list does not show; it still raises the index */
    private Listing reuse(ConsulRequest request, Key key, Known last, EncodedBody body, long revision, long overwrite) {
        Known now = new Known(
                last.readAt,
                new BlockingIndexCache.ReadSummary(
                        Math.max(revision, last.summary.revision()),
                        Math.max(overwrite, last.summary.newest()),
                        last.summary.count()),
                Math.max(overwrite, last.modifyIndex));
        known.replace(key, last, now);
        return new Listing(ConsulResponse.encoded(request.context(), body), now.summary, now.modifyIndex);
    }

    private CompletableFuture<Listing> keep(ConsulRequest request, Key key, Listing listing) {
        if (listing.summary.count() < MIN_ENTRIES || listing.response.json() == null) {
            known.remove(key);
            return CompletableFuture.completedFuture(listing);
        }
        long readAt = listing.summary.revision();
        known.put(key, new Known(readAt, listing.summary, listing.modifyIndex));
        return listing.response
                .cached(request.context(), responses, key, readAt)
                .thenApply(encoded -> new Listing(encoded, listing.summary, listing.modifyIndex));
    }
}
