package dev.store.cli.programs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.client.StoreClient;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigInstance;
import dev.store.cli.error.ExitCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The subscriptions of one command. A template names its inputs while it runs, so each is opened when it is first read.
 * Feeds report from the client's threads; everything else belongs to the updater's thread.
 */
final class Inputs implements AutoCloseable {
    static final int MAX_FEEDS = 1_000;

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final StoreClient client;
    private final ConfigInstance instance;
    private final List<String> profiles;
    private final Duration timeout;
    private final Consumer<String> log;
    private final Map<String, Feed> feeds = new HashMap<>();

    /** Has a permit if an input has changed since the last call of {@link #awaitChange}. */
    private final Semaphore changes = new Semaphore(0);

    @GuardedBy("this")
    private long nextWarningNanos = System.nanoTime();

    @GuardedBy("this")
    private final Set<String> denials = new HashSet<>();

    Inputs(StoreClient client, ConfigInstance instance, List<String> profiles, Duration timeout, Consumer<String> log) {
        this.client = client;
        this.instance = instance;
        this.profiles = profiles;
        this.timeout = timeout;
        this.log = log;
    }

    StoreClient client() {
        return client;
    }

    ConfigInstance instance() {
        return instance;
    }

    /** The active Spring profiles. */
    List<String> profiles() {
        return profiles;
    }

    Duration timeout() {
        return timeout;
    }

    /** Returns the feed with this id, and starts it if it is new. */
    <T extends Feed> T feed(String id, Class<T> type, Supplier<T> create) {
        Feed feed = feeds.get(id);
        if (feed == null) {
            feed = create.get();
            feed.start();
            feeds.put(id, feed);
        }
        return type.cast(feed);
    }

    List<EntryFeed> entries() {
        return feeds.values().stream()
                .filter(EntryFeed.class::isInstance)
                .map(EntryFeed.class::cast)
                .toList();
    }

    /** Waits until the cluster has the rejections. A command calls this before it exits, so that a canary release can abort. */
    void confirmRejections() {
        entries().stream().map(EntryFeed::confirmRejection).toList().forEach(CompletableFuture::join);
    }

    /** Rejects the running versions that are in a canary release, and returns whether there was one. */
    boolean rejectCanaries(String reason) {
        return entries().stream().map(feed -> feed.rejectIfCanary(reason)).toList().stream()
                .map(CompletableFuture::join)
                .toList()
                .contains(true);
    }

    /** Finds out, in the background, which of the running canary versions have been promoted. */
    void checkCanaries() {
        for (EntryFeed feed : entries()) {
            var _ = feed.checkCanary();
        }
    }

    void closeIf(Predicate<Feed> condition) {
        List<Feed> closing = feeds.values().stream().filter(condition).toList();
        feeds.values().removeAll(closing);
        closing.forEach(Feed::close);
    }

    void changed() {
        changes.release();
    }

    boolean hasChanged() {
        return changes.availablePermits() > 0;
    }

    /** Waits for a change, and returns false if none came in time. */
    boolean awaitChange(long nanos) throws InterruptedException {
        boolean changed = changes.tryAcquire(nanos, TimeUnit.NANOSECONDS);
        return changes.drainPermits() > 0 || changed;
    }

    /** Warns of an outage. Every feed reports each of its attempts, so most warnings are left out. */
    synchronized void interrupted(StoreException cause) {
        // A denial names the permission that is missing, so each one is shown once.
        boolean newDenial = ExitCode.of(cause.code()) == ExitCode.DENIED
                && denials.size() < MAX_FEEDS
                && denials.add(String.valueOf(cause.getMessage()));
        if (newDenial || System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + WARNING_INTERVAL_NANOS;
            log.accept("keeping the current values and retrying: " + cause.getMessage());
        }
    }

    @Override
    public void close() {
        closeIf(feed -> true);
    }
}
