package dev.store.server.configuration.release.plan;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sources and plans that clients are exchanging with this member. It is only a cache: a client sends any part again that
 * its member lacks, so a plan survives an eviction, a failover and a balancer that spreads its calls. Thread-safe.
 */
final class Uploads {
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** A client that waits for a planner polls every second. */
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Counted for each upload, which bounds their number. */
    private static final long UPLOAD_BYTES = 32 << 10;
    /** Counted for each name, for the objects of its draft and its plan. */
    private static final long NAME_BYTES = 1_000;

    /** @param options the request without the fields that differ between its calls */
    record Key(String principal, String namespace, ConfigPlanRequest options) {}

    /** What a member has of one plan: the first part that it lacks, or else the plan, which may not be complete yet. */
    record Progress(int missingPart, @Nullable CompletableFuture<MadePlan> plan) {}

    private static final class Upload {
        final NavigableMap<Integer, ConfigSource> parts = new TreeMap<>();
        long bytes = UPLOAD_BYTES;
        long usedNanos;

        @Nullable
        CompletableFuture<MadePlan> plan;

        /** Whether the client is gone. If so, the planner stops. */
        boolean expire(long nowNanos) {
            long idle = nowNanos - usedNanos;
            return (idle > POLL_NANOS && plan != null && plan.cancel(false)) || idle > IDLE_NANOS;
        }
    }

    private final long maxBytes;
    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private final Map<Key, Upload> uploads = new HashMap<>();

    Uploads(long maxBytes, LongSupplier nanoTime) {
        this.maxBytes = maxBytes;
        this.nanoTime = nanoTime;
    }

    /** Stores the request's part, and starts the planner once all parts are there. The planner must not block. */
    synchronized Progress advance(
            Key key, ConfigPlanRequest request, Function<List<ConfigSource>, CompletableFuture<MadePlan>> planner) {
        Upload upload = uploads.computeIfAbsent(key, _ -> new Upload());
        upload.usedNanos = nanoTime.getAsLong();
        if (request.hasSource() && upload.parts.putIfAbsent(request.getPart(), request.getSource()) == null) {
            upload.bytes += bytes(request.getSource());
        }
        makeRoom(key);
        if (upload.parts.size() < Math.max(1, request.getParts())) {
            int missing = 0;
            while (upload.parts.containsKey(missing)) {
                missing++;
            }
            return new Progress(missing, null);
        }
        if (upload.plan == null) {
            upload.plan = planner.apply(List.copyOf(upload.parts.values()));
        }
        return new Progress(0, upload.plan);
    }

    private static long bytes(ConfigSource part) {
        long names = (long) part.getDraftsCount()
                + part.getWithheldCount()
                + part.getSchemasCount()
                + part.getScopeCount()
                + part.getSelectedGroupsCount()
                + part.getSelectedEntriesCount()
                + part.getNamedSecretsCount();
        return part.getSerializedSize() + names * NAME_BYTES;
    }

    /** Evicts the largest uploads, so that one tenant's large source never blocks the ordinary plans of others. */
    @GuardedBy("this")
    private void makeRoom(Key own) {
        while (uploads.values().stream().mapToLong(upload -> upload.bytes).sum() > maxBytes) {
            Key largest = Collections.max(uploads.entrySet(), Comparator.comparingLong(entry -> entry.getValue().bytes))
                    .getKey();
            uploads.remove(largest);
            if (largest.equals(own)) {
                throw new StoreException(
                        ErrorCode.RESULT_TOO_LARGE,
                        "the source does not fit into the member's " + (maxBytes >> 20)
                                + " MiB for plans (expected: fewer groups at a time, or a larger heap)");
            }
        }
    }

    synchronized void remove(Key key) {
        uploads.remove(key);
    }

    /** Removes the uploads of clients that are gone. */
    synchronized void expire() {
        long now = nanoTime.getAsLong();
        uploads.values().removeIf(upload -> upload.expire(now));
    }
}
