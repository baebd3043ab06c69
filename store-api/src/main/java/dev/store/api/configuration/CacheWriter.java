package dev.store.api.configuration;

import dev.store.api.v1.ConfigSubscription;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes a subscription's versions to the on-disk cache. The initial state may have thousands of entries. Files that
 * are not written within a short time budget are written later, so that they do not delay the application's start. Used
 * by one task at a time.
 */
final class CacheWriter {
    private static final long STARTUP_BUDGET_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** The number of files that are written before other tasks get a turn. */
    private static final int BATCH_SIZE = 50;

    private final ConfigCache cache;
    private final Consumer<RuntimeException> failures;
    private final long budgetNanos;
    private final Map<ConfigName, ConfigVersion> waiting = new LinkedHashMap<>();
    /** Once it is complete, the disk is no longer accessed. Any thread may complete it. */
    private CompletableFuture<Void> finished = new CompletableFuture<>();

    private long spentNanos;
    private boolean hasWritten;

    /** The entries whose last write has failed. */
    private final Set<ConfigName> unsaved = new HashSet<>();

    /** The subscription to mark as complete once everything has been written. */
    private @Nullable ConfigSubscription completing;

    /**
     * Creates the writer.
     *
     * @param failures receives read and write errors
     */
    CacheWriter(ConfigCache cache, Consumer<RuntimeException> failures) {
        this(cache, failures, STARTUP_BUDGET_NANOS);
    }

    CacheWriter(ConfigCache cache, Consumer<RuntimeException> failures, long budgetNanos) {
        this.cache = cache;
        this.failures = failures;
        this.budgetNanos = budgetNanos;
    }

    /** Completes after {@link #flush}. Complete it earlier to drop the pending writes. */
    CompletableFuture<Void> finished() {
        return finished;
    }

    /** Writes all pending files, so that the next start finds every delivered version, and ignores later versions. */
    void flush() {
        try {
            while (!waiting.isEmpty()) {
                writeFirst();
            }
        } finally {
            finished.complete(null);
        }
    }

    /** Moves the pending writes and {@link #finished} to a writer that another thread can flush. This one writes no more. */
    CacheWriter handOver() {
        CacheWriter next = new CacheWriter(
                cache,
                failure -> System.getLogger(CacheWriter.class.getName())
                        .log(System.Logger.Level.WARNING, "cannot update the configuration cache", failure));
        next.waiting.putAll(waiting);
        next.unsaved.addAll(unsaved);
        next.completing = completing;
        next.finished = finished;
        finished = CompletableFuture.completedFuture(null);
        return next;
    }

    Optional<ConfigVersion> read(ConfigName name) {
        return finished.isDone() ? Optional.empty() : cache.read(name);
    }

    /** Returns all intact versions in the cache from which a subscription starts. */
    List<ConfigVersion> read(ConfigSubscription subscription) {
        List<ConfigVersion> versions = new ArrayList<>();
        guarded(() -> versions.addAll(cache.source(subscription).read()));
        return versions;
    }

    /** Returns whether an earlier run has saved all entries of the subscription. */
    boolean isComplete(ConfigSubscription subscription) {
        try {
            return !finished.isDone() && cache.source(subscription).isComplete(subscription);
        } catch (UncheckedIOException e) {
            failures.accept(e);
            return false;
        }
    }

    /** Notes that all entries of the subscription have been passed to {@link #keep}. */
    void complete(ConfigSubscription subscription) {
        completing = subscription;
        markIfWritten();
    }

    private void markIfWritten() {
        ConfigSubscription subscription = completing;
        if (subscription != null && waiting.isEmpty() && unsaved.isEmpty()) {
            completing = null;
            guarded(() -> cache.markComplete(subscription));
        }
    }

    /** Caches a version or a deletion. Returns true if writes are left for {@link #writeSome}. */
    boolean keep(ConfigVersion version) {
        waiting.put(version.name(), version);
        if (waiting.size() == 1 && spentNanos < budgetNanos) {
            long begin = System.nanoTime();
            writeFirst();
            spentNanos += System.nanoTime() - begin;
        }
        return !waiting.isEmpty();
    }

    /** Replaces all cached entries of a subscription, and returns when they are written. */
    void replace(ConfigSubscription subscription, Map<ConfigName, ConfigVersion> versions) {
        waiting.putAll(versions);
        while (!waiting.isEmpty()) {
            writeFirst();
        }
        sweep(name -> CacheMarkers.follows(subscription, name) && !versions.containsKey(name));
        complete(subscription);
    }

    /** Writes a batch of pending files. Returns true if more are pending. */
    boolean writeSome() {
        for (int i = 0; i < BATCH_SIZE && !waiting.isEmpty(); i++) {
            writeFirst();
        }
        if (waiting.isEmpty()) {
            spentNanos = 0;
        }
        return !waiting.isEmpty();
    }

    private void writeFirst() {
        Iterator<ConfigVersion> first = waiting.values().iterator();
        ConfigVersion version = first.next();
        first.remove();
        unsaved.add(version.name());
        guarded(() -> {
            if (!hasWritten) {
                cache.markIncomplete();
                hasWritten = true;
            }
            if (version.deleted()) {
                cache.remove(version.name());
            } else {
                cache.write(version);
            }
            unsaved.remove(version.name());
        });
        markIfWritten();
    }

    /** Removes the files of entries that were deleted while this instance was not subscribed. */
    void sweep(Predicate<ConfigName> ended) {
        guarded(cache::removeAbandonedFiles);
        guarded(() -> cache.names().stream().filter(ended).forEach(name -> guarded(() -> cache.sweep(name))));
    }

    private void guarded(Runnable access) {
        if (finished.isDone()) {
            return;
        }
        try {
            access.run();
        } catch (UncheckedIOException e) {
            failures.accept(e);
        }
    }
}
