package dev.store.spring.config;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Identity;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves Store's placeholders in configuration entries by asking the cluster, and keeps the results current. A
 * placeholder such as {@code ${shared/db.yml:password}} refers to a key of another entry. Spring must never see one,
 * because it would read the key after the colon as a default value.
 *
 * <p>This class subscribes to every entry that a placeholder names, directly or through other entries. After any
 * change, it resolves all entries again on its own thread, and reports a change only if a result differs. Thread-safe.
 */
final class ResolvedEntries implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ResolvedEntries.class);

    /** A placeholder of Store has a slash and follows an odd number of dollar signs. */
    private static final Pattern REFERENCE = Pattern.compile("(?<!\\$)(?:\\$\\$)*+\\$\\{([\\w.@-]*+/[\\w.@-]*+)[:}]");

    private static final int MAX_REFERENCED_ENTRIES = 1_000;
    private static final long RETRY_MILLIS = 2_000;

    private final StoreClient client;
    private final Identity identity;
    private final @Nullable CacheDirectory cache;
    private final Runnable onChange;
    private final AtomicBoolean planned = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, work -> {
        Thread created = new Thread(work, "store-config-placeholders");
        created.setDaemon(true);
        return created;
    });

    /** Guarded by itself. */
    private final Map<String, ConfigSubscriber> subscriptions = new HashMap<>();

    /** The imported entries that have placeholders. Guarded by this. */
    private final Map<String, Result> results = new HashMap<>();

    /**
     * The result of resolving an entry.
     *
     * @param version the version that the subscription had delivered
     * @param content null if it could not be resolved
     */
    private record Result(long version, @Nullable EntryContent content) {}

    ResolvedEntries(StoreClient client, Identity identity, @Nullable CacheDirectory cache, Runnable onChange) {
        this.client = client;
        this.identity = identity;
        this.cache = cache;
        this.onChange = onChange;
    }

    /**
     * Returns the content of a version with its placeholders resolved.
     *
     * @throws StoreException if that is not possible
     */
    synchronized EntryContent content(ConfigVersion version) {
        String entry = version.name().toString();
        if (!version.text().contains("$${")
                && !REFERENCE.matcher(version.text()).find()) {
            remove(entry);
            return EntryContent.of(version);
        }
        Result known = results.get(entry);
        if (known != null && known.version == version.number() && known.content != null) {
            return known.content;
        }
        results.put(entry, new Result(version.number(), null));
        followReferences(version);
        EntryContent content = (version.stale() ? cached(entry) : Optional.<EntryContent>empty())
                .orElseGet(() -> resolveOrUseCache(entry));
        results.put(entry, new Result(version.number(), content));
        return content;
    }

    /** Stops resolving an entry. */
    synchronized void remove(String entry) {
        results.remove(entry);
        if (cache != null) {
            cache.removeResolved(entry);
        }
    }

    private EntryContent resolveOrUseCache(String entry) {
        try {
            return resolve(entry);
        } catch (StoreException e) {
            planCheck(RETRY_MILLIS);
            boolean refused = e.code() == ErrorCode.PLACEHOLDER_UNRESOLVED || e.code() == ErrorCode.PERMISSION_DENIED;
            return (refused ? Optional.<EntryContent>empty() : cached(entry))
                    .orElseThrow(() -> new StoreException(
                            e.code(),
                            "cannot resolve the placeholders of " + entry + ": " + e.getMessage(),
                            e.details(),
                            e));
        }
    }

    private Optional<EntryContent> cached(String entry) {
        return cache == null ? Optional.empty() : cache.readResolved(entry);
    }

    private EntryContent resolve(String entry) {
        EntryContent content;
        try {
            content = EntryContent.of(client.config().resolved(entry, identity).join());
        } catch (CompletionException e) {
            throw e.getCause() instanceof StoreException cause ? cause : e;
        }
        if (cache != null) {
            cache.writeResolved(content);
        }
        return content;
    }

    private void followReferences(ConfigVersion version) {
        for (Matcher reference = REFERENCE.matcher(version.text()); reference.find(); ) {
            String entry = reference.group(1);
            synchronized (subscriptions) {
                boolean valid = !entry.startsWith("/") && !entry.endsWith("/");
                if (valid && !thread.isShutdown() && subscriptions.size() < MAX_REFERENCED_ENTRIES) {
                    subscriptions.computeIfAbsent(entry, this::subscribe);
                }
            }
        }
    }

    private ConfigSubscriber subscribe(String entry) {
        return client.config().follow().as(identity).entry(entry).start(change -> {
            followReferences(change.version());
            planCheck(0);
        });
    }

    /** Resolves all entries again soon. */
    void planCheck(long delayMillis) {
        try {
            if (planned.compareAndSet(false, true)) {
                var unused = thread.schedule(this::check, delayMillis, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException e) {
            // The application is stopping.
        }
    }

    private synchronized void check() {
        planned.set(false);
        boolean changed = false;
        for (Map.Entry<String, Result> known : List.copyOf(results.entrySet())) {
            try {
                Result now = new Result(known.getValue().version, resolve(known.getKey()));
                changed |= !now.equals(results.put(known.getKey(), now));
            } catch (StoreException e) {
                if (e.code() == ErrorCode.PLACEHOLDER_UNRESOLVED) {
                    LOG.error("{} keeps its previous values: {}", known.getKey(), e.getMessage());
                } else if (e.code() != ErrorCode.CONFIG_NOT_FOUND) {
                    LOG.debug("cannot resolve the placeholders of {}; trying again", known.getKey(), e);
                    planCheck(RETRY_MILLIS);
                }
            }
        }
        if (changed) {
            onChange.run();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        synchronized (subscriptions) {
            subscriptions.values().forEach(ConfigSubscriber::close);
        }
    }
}
