package dev.store.api.configuration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Internal;
import dev.store.api.client.LiveResource;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A subscription for a framework that applies several entries together. The framework takes a snapshot, tries it, and
 * then accepts or rejects it. Only an accepted version is cached and shown as running in the rollout status. Thread-safe.
 */
@Internal
public final class StagedConfig implements LiveResource, AutoCloseable {
    private final Runnable onChange;
    private final ConfigSubscriber subscriber;

    /** Replaced after the last message of each revision, so that it never has half of one. */
    @GuardedBy("this")
    private Snapshot newest = new Snapshot(Map.of(), false, Map.of(), 0, 0);

    /** Whether a snapshot has been taken. Earlier changes outdate nothing. */
    @GuardedBy("this")
    private boolean observed;

    private volatile @Nullable StoreException lastError;

    // Only touched on the listener's thread.
    private Consumer<StoreException> onInterrupted = cause -> {};
    private Map<ConfigName, ConfigVersion> running = Map.of();
    private final Map<ConfigName, ConfigVersion> awaitingRestart = new HashMap<>();
    private Map<ConfigName, ConfigVersion> tried = Map.of();
    private String failure = "";
    private boolean blamesRunning;

    /**
     * The delivered versions at one moment.
     *
     * @param versions the newest version of each entry, which may be a deletion
     * @param confirmed whether they come from the cluster; otherwise they come from the cache, or have not arrived
     * @param unresolved the entries whose placeholders cannot be replaced; {@code versions} has their last good version, if
     *     any. The member has already recorded this as a rejection.
     * @param fromRevision the first revision at which the cluster is known to have had these versions; 0 unless confirmed
     * @param toRevision the last such revision
     */
    public record Snapshot(
            Map<ConfigName, ConfigVersion> versions,
            boolean confirmed,
            Map<ConfigName, StoreException> unresolved,
            long fromRevision,
            long toRevision) {
        /** Returns the version of an entry, if the entry exists. */
        public Optional<ConfigVersion> version(String entry) {
            return Optional.ofNullable(versions.get(ConfigName.of(entry))).filter(version -> !version.deleted());
        }
    }

    StagedConfig(ConfigPlan plan, Runnable onChange) {
        this.onChange = onChange;
        this.subscriber = plan.start(new Receiver());
    }

    /** Collects the delivered versions. */
    final class Receiver implements ConfigListener {
        private final Map<ConfigName, ConfigVersion> versions = new HashMap<>();
        private final Map<ConfigName, StoreException> unresolved = new HashMap<>();
        private boolean confirmed;
        private boolean changed;
        private long revision;

        /** Notes the revision of a message that completes a state. */
        void reached(long revision) {
            this.revision = revision;
        }

        @Override
        public void onChange(ConfigChange change) {
            versions.put(change.name(), change.version());
            changed = true;
        }

        @Override
        public void onUnresolved(ConfigName name, StoreException cause) {
            unresolved.put(name, cause);
            changed = true;
        }

        @Override
        public void onResolved(ConfigName name) {
            unresolved.remove(name);
            changed = true;
            ConfigVersion accepted = running.get(name);
            if (accepted != null && tried.isEmpty()) {
                subscriber.report(accepted, "");
            }
        }

        @Override
        public void onInStep() {
            changed |= !confirmed;
            confirmed = true;
            // A new member does not know yet which versions this instance runs.
            report();
            publish();
        }

        /** Makes the changes since the last call visible. */
        void publish() {
            boolean outdates;
            synchronized (StagedConfig.this) {
                newest = changed
                        ? new Snapshot(Map.copyOf(versions), confirmed, Map.copyOf(unresolved), revision, revision)
                        : new Snapshot(
                                newest.versions(), confirmed, newest.unresolved(), newest.fromRevision(), revision);
                outdates = changed && observed;
                StagedConfig.this.notifyAll();
            }
            changed = false;
            if (outdates) {
                onChange.run();
            }
        }

        @Override
        public void onInterrupted(StoreException cause) {
            lastError = cause;
            synchronized (StagedConfig.this) {
                StagedConfig.this.notifyAll();
            }
            onInterrupted.accept(cause);
        }

        @Override
        public void onClosed(@Nullable StoreException cause) {
            if (cause != null && cause.code() != ErrorCode.CANCELED) {
                onInterrupted(cause);
            }
        }

        @Override
        public void onCacheFailure(RuntimeException cause) {
            System.getLogger(StagedConfig.class.getName())
                    .log(System.Logger.Level.WARNING, "cannot update the configuration cache", cause);
        }
    }

    /** Completes when the initial state has been loaded, from the cluster or from the cache. */
    public CompletableFuture<Void> ready() {
        return subscriber.begun().copy();
    }

    @Override
    public boolean stale() {
        return subscriber.stale();
    }

    @Override
    public Optional<StoreException> error() {
        return subscriber.error();
    }

    /** Returns the error of the last stream that failed. */
    public Optional<StoreException> lastError() {
        return Optional.ofNullable(lastError);
    }

    /** Passes the error of each stream that fails to a listener, starting with {@link #lastError}. */
    public void onInterrupted(Consumer<StoreException> listener) {
        subscriber.runOnListenerThread(() -> {
            onInterrupted = listener;
            lastError().ifPresent(listener);
        });
    }

    /** Returns the newest versions. */
    public synchronized Snapshot snapshot() {
        observed = true;
        return newest;
    }

    /**
     * Waits until the newest snapshot is at least as new as a revision that the client has seen. A member sends nothing while the
     * entries do not change, so this reopens the stream. The wait ends early if the subscription is {@linkplain #frozen frozen}.
     */
    public synchronized void catchUp(long revision, long deadlineNanos) throws InterruptedException {
        if (newest.toRevision() < revision) {
            subscriber.reopen();
        }
        while (newest.toRevision() < revision) {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0 || frozen()) {
                return;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
    }

    /** Whether the cluster refuses the subscription, or an error has ended it. */
    public boolean frozen() {
        return subscriber.frozen();
    }

    /** Caches the versions and reports them as running. The result never completes if the subscription closes first. */
    public CompletableFuture<Void> accept(Snapshot snapshot) {
        return accept(snapshot, Set.of());
    }

    /** Caches all versions too, but reports {@link Receipts#NEEDS_RESTART} for the named entries. */
    public CompletableFuture<Void> accept(Snapshot snapshot, Set<ConfigName> needRestart) {
        return CompletableFuture.runAsync(
                () -> {
                    // The cache would present an entry that has failed to load as absent.
                    if (snapshot.confirmed()
                            && snapshot.versions()
                                    .keySet()
                                    .containsAll(snapshot.unresolved().keySet())) {
                        subscriber.save(snapshot.versions());
                    }
                    run(snapshot.versions(), needRestart);
                    tried = Map.of();
                    report();
                },
                subscriber::runOnListenerThread);
    }

    private void run(Map<ConfigName, ConfigVersion> versions, Set<ConfigName> needRestart) {
        awaitingRestart.clear();
        Map<ConfigName, ConfigVersion> applied = new HashMap<>(versions);
        for (ConfigName name : needRestart) {
            if (versions.containsKey(name)) {
                awaitingRestart.put(name, versions.get(name));
                applied.compute(name, (same, newer) -> running.get(name));
            }
        }
        running = applied;
    }

    /** Reports a failure for each version of the snapshot that is not running already. The reason must not be empty. */
    public void reject(Snapshot snapshot, String reason) {
        reject(snapshot, reason, false);
    }

    /** Reports a failure for each version of the snapshot, also for one that is running. */
    public void rejectAll(Snapshot snapshot, String reason) {
        reject(snapshot, reason, true);
    }

    private void reject(Snapshot snapshot, String reason, boolean evenRunning) {
        subscriber.runOnListenerThread(() -> {
            tried = snapshot.versions();
            failure = FailureText.of(reason);
            blamesRunning = evenRunning;
            if (evenRunning) {
                // An acknowledgement of the running version would hide an earlier failure for a moment.
                tried.values().forEach(version -> subscriber.report(version, failure));
            } else {
                report();
            }
        });
    }

    private void report() {
        running.values().forEach(version -> subscriber.report(version, ""));
        awaitingRestart.values().forEach(version -> subscriber.report(version, Receipts.NEEDS_RESTART));
        tried.forEach((name, version) -> {
            ConfigVersion accepted = awaitingRestart.getOrDefault(name, running.get(name));
            if (blamesRunning || accepted == null || !accepted.isSameDelivery(version)) {
                subscriber.report(version, failure);
            }
        });
    }

    @Override
    public void close() {
        subscriber.close();
    }
}
