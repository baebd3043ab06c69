package dev.store.spring.config;

import dev.store.api.client.DefaultInstanceId;
import dev.store.api.client.LiveResource;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigName;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.StagedConfig;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The application's imported entries: the versions that it runs, and the subscriptions that deliver newer ones. A version is
 * acknowledged and cached only after a start or a refresh has succeeded with it. Thread-safe.
 */
public final class FollowedEntries implements LiveResource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedEntries.class);
    private static final Executor RETRY = CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS);
    private static final String WITHHELD =
            "rejected; the application reads secret entries, so only its own log has the reason";

    private final StoreClient client;
    private final Duration timeout;
    private final boolean hasDefaultId;
    private final @Nullable CacheDirectory cache;
    private final Subscriptions subscriptions;
    private final AtomicLong changes = new AtomicLong();
    private final AtomicBoolean retryPlanned = new AtomicBoolean();
    private volatile Runnable listener = () -> {};

    /** The versions that the application runs. Guarded by this. */
    private EntryVersions accepted = new EntryVersions(List.of());

    /** The versions that Spring reads. They differ from accepted only during the start or a refresh. Guarded by this. */
    private EntryVersions current = new EntryVersions(List.of());

    /** Why the start has read an import without the cluster. Logging is not set up at that time. Guarded by this. */
    private @Nullable String offlineReason;

    /** Set when the application has started. Guarded by this. */
    private @Nullable ConfigurableApplicationContext application;

    /** Set at the first refresh, because an application may add property sources after its start. Guarded by this. */
    private @Nullable StartValues startValues;

    /** Guarded by this. */
    private final PendingRestart restart = new PendingRestart();

    FollowedEntries(
            StoreClient client, String namespace, ConfigProperties settings, Identity identity, boolean cacheSecrets) {
        this.client = client;
        this.timeout = settings.patience();
        this.hasDefaultId = settings.instance() == null;
        String directory = settings.cache();
        this.cache = directory == null || directory.isEmpty()
                ? null
                : new CacheDirectory(Path.of(directory), namespace, cacheSecrets);
        this.subscriptions = new Subscriptions(client, settings, identity, cache, this::reportChange);
    }

    /** The client that reads the entries. */
    public StoreClient client() {
        return client;
    }

    @Override
    public boolean stale() {
        return subscriptions.all().stream().anyMatch(LiveResource::stale);
    }

    @Override
    public Optional<StoreException> error() {
        return subscriptions.all().stream().flatMap(one -> one.error().stream()).findFirst();
    }

    /** Whether an entry has changed since it was first read. */
    boolean haveChanged() {
        return changes.get() > 0;
    }

    /** Sets the listener for future changes. It must not block. */
    void onChange(Runnable callback) {
        listener = callback;
    }

    /**
     * Returns the entries of a resource that exist, in its order.
     *
     * @throws StoreException if a required import gets no response in time, or if a placeholder cannot be resolved
     * @throws ConfigDataResourceNotFoundException if an entry or a group that must exist does not
     */
    synchronized List<EntryContent> read(EntryResource resource) {
        StagedConfig subscription = subscriptions.ofImport(resource);
        StagedConfig.Snapshot snapshot = current.read(resource, subscription);
        if (!snapshot.confirmed() && accepted.contents.isEmpty() && offlineReason == null) {
            offlineReason = subscription
                    .lastError()
                    .map(error -> Objects.toString(error.getMessage(), ""))
                    .orElse("no member responded in time");
        }
        List<EntryContent> contents = (cache == null || snapshot.confirmed()
                        ? Optional.<List<EntryContent>>empty()
                        : cache.readEarlier(resource))
                .orElseGet(() -> contents(resource, snapshot));
        boolean first = snapshot.confirmed() && !accepted.contents.containsKey(resource);
        boolean missing = contents.isEmpty()
                && !resource.optional()
                && (resource.kind() == EntryResource.Kind.ENTRY || (first && isUnknownGroup(resource)));
        if (missing) {
            throw new ConfigDataResourceNotFoundException(resource);
        }
        current.contents.put(resource, contents);
        return contents;
    }

    /** Spring must never see a placeholder of Store, because it would read the key after the colon as a default value. */
    private static List<EntryContent> contents(EntryResource resource, StagedConfig.Snapshot snapshot) {
        List<EntryContent> contents = new ArrayList<>();
        for (String entry : resource.entries()) {
            StoreException cause = snapshot.unresolved().get(ConfigName.of(entry));
            if (cause != null) {
                throw new StoreException(
                        cause.code(),
                        "cannot resolve the placeholders of " + entry + ": " + cause.getMessage(),
                        cause.details(),
                        cause);
            }
            snapshot.version(entry).map(EntryContent::of).ifPresent(contents::add);
        }
        return contents;
    }

    /** A misspelled group stops the start, as an unknown label does with a Config Server. */
    private boolean isUnknownGroup(EntryResource resource) {
        if (resource.kind() != EntryResource.Kind.APPLICATION
                || resource.group().equals(EntryResolver.DEFAULT_GROUP)) {
            return false;
        }
        // The list fails if the application may read only its own entries.
        return client.config()
                .list(resource.group())
                .handle((entries, failure) -> failure == null && entries.isEmpty())
                .join();
    }

    /**
     * Returns whether the newest versions call for a refresh now. Accepts them if their content is what the application runs. If they
     * may be a part of a publication, the listener is called again later.
     */
    synchronized boolean needRefresh() {
        try {
            if (!begin()) {
                retryLater();
                return false;
            }
            accepted.contents.keySet().forEach(this::read);
            boolean unchanged = current.contents.equals(accepted.contents);
            if (unchanged) {
                accept();
            }
            return !unchanged;
        } catch (StoreException | ConfigDataResourceNotFoundException e) {
            // The refresh reports this, unless the import has been removed.
            return true;
        } finally {
            current = accepted;
        }
    }

    /** Runs a refresh on the newest versions. Accepts them if it returns, and rejects them if it throws. */
    synchronized Set<String> attempt(Supplier<Set<String>> refresh) {
        if (startValues == null && application != null) {
            startValues = new StartValues(application);
        }
        // A manual refresh must also work during an outage.
        boolean _ = begin();
        try {
            Set<String> keys = refresh.get();
            if (current.contents.isEmpty()) {
                // Another refresher may read the entries in a second application.
                accepted.contents.keySet().forEach(this::read);
            }
            if (startValues != null) {
                restart.refreshed(accepted.byName(), current.byName(), startValues.missed());
            }
            accept();
            return keys;
        } catch (RuntimeException e) {
            reject(e);
            throw printable(e);
        } finally {
            current = accepted;
        }
    }

    /** Returns a failure of the current refresh in a form that may be logged. Store's own errors quote no values. */
    synchronized RuntimeException printable(RuntimeException failure) {
        return holdsSecret() && !(failure instanceof StoreException) ? Failures.withoutMessages(failure) : failure;
    }

    private boolean holdsSecret() {
        return current.holdSecret() || accepted.holdSecret();
    }

    /** The values that the application takes only at its next start. */
    synchronized Set<StartValues.Missed> missed() {
        return restart.missed();
    }

    /**
     * Makes the newest versions current. Each import has its own subscription, so a publication can arrive in parts. Returns false
     * if one of them may still be missing after the timeout.
     */
    private boolean begin() {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try {
            while (true) {
                current = new EntryVersions(subscriptions.all());
                List<StagedConfig> behind = current.behind();
                if (behind.isEmpty() || System.nanoTime() - deadlineNanos >= 0) {
                    return behind.isEmpty();
                }
                for (StagedConfig subscription : behind) {
                    subscription.catchUp(current.revision(), deadlineNanos);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Sets the default instance id during the start. Returns whether this has discarded what was read under another id. A start
     * without the cluster keeps its cached versions.
     */
    synchronized boolean startAs(String name) {
        if (!rename(name) || offlineReason != null) {
            return false;
        }
        subscriptions.retain(_ -> false);
        current = new EntryVersions(List.of());
        return true;
    }

    private boolean rename(String name) {
        return hasDefaultId && DefaultInstanceId.of(client.calls()).expect(name);
    }

    /** Notes that the application has started with the versions that it has read, and under this name. */
    synchronized void started(ConfigurableApplicationContext context, String name) {
        boolean _ = rename(name);
        application = context;
        accept();
    }

    private void accept() {
        if (offlineReason != null) {
            LOG.warn("started with cached or local configuration, which may be outdated: {}", offlineReason);
            offlineReason = null;
        }
        accepted = current;
        subscriptions.retain(accepted::uses);
        accepted.accept(cache, restart.entries());
    }

    private void reject(RuntimeException failure) {
        // Callers without the action reveal can read the rollout status.
        current.reject(holdsSecret() ? WITHHELD : Failures.describe(failure));
        // A change of an entry that only the rejected versions import can make them valid.
        subscriptions.retain(subscription -> accepted.uses(subscription) || current.uses(subscription));
        if (failure instanceof StoreException e
                && e.code() != ErrorCode.PLACEHOLDER_UNRESOLVED
                && e.code() != ErrorCode.INVALID_ARGUMENT) {
            retryLater();
        }
    }

    private void retryLater() {
        if (retryPlanned.compareAndSet(false, true)) {
            RETRY.execute(() -> {
                retryPlanned.set(false);
                reportChange();
            });
        }
    }

    private void reportChange() {
        changes.incrementAndGet();
        listener.run();
    }

    @Override
    public void close() {
        subscriptions.close();
        client.close();
    }
}
