package dev.store.spring.config;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;

/** The subscriptions to the application's imported entries, which stay open while it runs. Thread-safe. */
public final class FollowedEntries implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedEntries.class);
    private static final Duration CACHE_AFTER = Duration.ofSeconds(3);

    private final StoreClient client;
    private final ConfigProperties settings;
    private final Identity identity;
    private final @Nullable CacheDirectory cache;
    private final ResolvedEntries resolved;
    private final Map<List<String>, LiveConfig> followed = new ConcurrentHashMap<>();

    /** The names of all property sources that each resource has ever had. */
    private final Map<List<String>, Set<String>> sourceNames = new ConcurrentHashMap<>();

    private volatile boolean changed;
    private volatile Runnable listener = () -> {};

    FollowedEntries(StoreClient client, String namespace, ConfigProperties settings, Identity identity) {
        this.client = client;
        this.settings = settings;
        this.identity = identity;
        String directory = settings.cache();
        this.cache =
                directory == null || directory.isEmpty() ? null : new CacheDirectory(Path.of(directory), namespace);
        this.resolved = new ResolvedEntries(client, identity, cache, this::reportChange);
    }

    /** The client that reads the entries. */
    public StoreClient client() {
        return client;
    }

    /** Whether an entry has changed since it was first read. */
    boolean haveChanged() {
        return changed;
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
    List<EntryContent> read(EntryResource resource) {
        boolean first = !followed.containsKey(resource.entries());
        LiveConfig live = followed.computeIfAbsent(resource.entries(), entries -> follow(resource));
        List<EntryContent> contents = new ArrayList<>();
        for (String entry : resource.entries()) {
            live.version(entry).ifPresent(version -> contents.add(resolved.content(version)));
        }
        boolean missing = contents.isEmpty()
                && !resource.optional()
                && (resource.kind() == EntryResource.Kind.ENTRY || (first && isUnknownGroup(resource)));
        if (missing) {
            throw new ConfigDataResourceNotFoundException(resource);
        }
        return contents;
    }

    /** Returns the names of the property sources that a resource had earlier, and no longer has. */
    List<String> vanishedSources(EntryResource resource, List<String> current) {
        Set<String> all = sourceNames.computeIfAbsent(resource.entries(), entries -> ConcurrentHashMap.newKeySet());
        all.addAll(current);
        return all.stream().filter(name -> !current.contains(name)).toList();
    }

    /** A misspelled group stops the start, as an unknown label does with a Config Server. */
    private boolean isUnknownGroup(EntryResource resource) {
        if (resource.kind() != EntryResource.Kind.APPLICATION
                || resource.group().equals(EntryResolver.DEFAULT_GROUP)) {
            return false;
        }
        // The list fails if the application may read only its own entries, or has started from its cache.
        return client.config()
                .list(resource.group())
                .handle((entries, failure) -> failure == null && entries.isEmpty())
                .join();
    }

    private LiveConfig follow(EntryResource resource) {
        ConfigPlan plan = client.config().follow().as(identity);
        for (String entry : resource.entries()) {
            plan = plan.entry(entry);
        }
        Duration timeout = settings.patience();
        boolean mayBeEmpty = resource.optional();
        if (cache != null) {
            mayBeEmpty |= cache.wasEmptyInEarlierRelease(resource);
            Duration half = timeout.dividedBy(2);
            plan = plan.cachedIn(cache.of(resource)).cacheAfter(half.compareTo(CACHE_AFTER) < 0 ? half : CACHE_AFTER);
        }
        try {
            LiveConfig live = mayBeEmpty ? plan.open() : plan.open(timeout);
            // Entries that arrive after the timeout are ordinary changes.
            live.await(timeout);
            live.onChange(new Changes());
            return live;
        } catch (StoreException e) {
            throw e.code() == ErrorCode.DEADLINE_EXCEEDED ? unreachable(e) : e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + resource + " was read", e);
        }
    }

    private StoreException unreachable(StoreException timeout) {
        return new StoreException(
                timeout.code(),
                "cannot import the configuration from Store: no response from " + String.join(",", client.endpoints())
                        + " within " + settings.patience().toMillis() + " ms. Start the cluster, or check"
                        + " store.endpoints and store.ca; store.config.patience sets how long to wait. To start without"
                        + " a cluster, set store.enabled=false, import \"optional:store:\", or set store.config.cache,"
                        + " which works once the application has started with a cluster."
                        + " In a test, use @AutoConfigureStore from store-testing.",
                timeout.details(),
                timeout);
    }

    private final class Changes implements ConfigListener {
        @Override
        public void onChange(ConfigChange change) {
            if (change.version().deleted()) {
                resolved.remove(change.name().toString());
            }
            resolved.planCheck(0);
            reportChange();
        }

        @Override
        public void onCacheFailure(RuntimeException cause) {
            LOG.warn("cannot update store.config.cache", cause);
        }
    }

    private void reportChange() {
        changed = true;
        listener.run();
    }

    @Override
    public void close() {
        resolved.close();
        followed.values().forEach(LiveConfig::close);
        client.close();
    }
}
