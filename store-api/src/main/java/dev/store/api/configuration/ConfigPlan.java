package dev.store.api.configuration;

import dev.store.api.Internal;
import dev.store.api.client.Calls;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigSubscription;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The request builder of a configuration subscription. Without entries or groups, it subscribes to the whole namespace.
 * Immutable; each method returns a new one.
 */
public final class ConfigPlan {
    private static final Duration CACHE_AFTER = Duration.ofSeconds(3);

    private final Calls calls;
    private final ConfigSubscription subscription;
    private final Identity identity;
    private final @Nullable Path cache;
    private final Duration cacheAfter;
    private final boolean cacheSecrets;

    ConfigPlan(Calls calls) {
        this(
                calls,
                ConfigSubscription.newBuilder().setWithJson(true).build(),
                Identity.ofApplication(),
                null,
                CACHE_AFTER,
                false);
    }

    private ConfigPlan(
            Calls calls,
            ConfigSubscription subscription,
            Identity identity,
            @Nullable Path cache,
            Duration cacheAfter,
            boolean cacheSecrets) {
        this.cacheSecrets = cacheSecrets;
        this.calls = calls;
        this.subscription = subscription;
        this.identity = identity;
        this.cache = cache;
        this.cacheAfter = cacheAfter;
    }

    private ConfigPlan with(ConfigSubscription.Builder changed) {
        return new ConfigPlan(calls, changed.build(), identity, cache, cacheAfter, cacheSecrets);
    }

    /** Adds an entry, {@code group/name}, which need not exist yet. */
    public ConfigPlan entry(String entry) {
        return with(subscription.toBuilder().addEntries(ConfigName.of(entry).toKey()));
    }

    /** Adds all entries of a group. */
    public ConfigPlan group(String group) {
        return with(subscription.toBuilder().addGroups(group));
    }

    /**
     * Sets the subscriber's identity, which canary rules select by and which appears in the rollout status. The default is
     * {@link Identity#ofApplication}.
     */
    public ConfigPlan as(Identity identity) {
        return new ConfigPlan(calls, subscription, identity, cache, cacheAfter, cacheSecrets);
    }

    /**
     * Replaces the placeholders in the entries, with this subscriber's permissions and canary versions. An entry is delivered
     * again whenever an entry that it uses changes, with the same number and another {@linkplain ConfigVersion#resolution
     * resolution}. Versions that are replaced in quick succession may be skipped. A result that uses a secret is secret.
     *
     * @see ConfigListener#onUnresolved
     */
    public ConfigPlan resolved() {
        return with(subscription.toBuilder().setResolve(true));
    }

    /**
     * Caches the delivered versions in this directory, and starts from the cache if no member responds in time. An
     * instance can then start while the whole cluster is down. Use one directory per instance. The cache is used only
     * if an earlier run has saved all subscribed entries; until then, the subscription waits for the cluster.
     */
    public ConfigPlan cachedIn(Path directory) {
        return new ConfigPlan(calls, subscription, identity, directory, cacheAfter, cacheSecrets);
    }

    /**
     * Caches secret entries too, unencrypted. Without this, they are not written, and a subscription that has one does not
     * start from the cache.
     */
    public ConfigPlan cacheSecrets() {
        return new ConfigPlan(calls, subscription, identity, cache, cacheAfter, true);
    }

    /** Sets how long to wait for a member before starting from the cache. The default is 3 s. */
    public ConfigPlan cacheAfter(Duration timeout) {
        return new ConfigPlan(calls, subscription, identity, cache, timeout, cacheSecrets);
    }

    /**
     * Starts a subscription whose versions are acknowledged and cached only when the caller accepts them.
     *
     * @param onChange called when a snapshot has become outdated; must not block
     */
    @Internal
    public StagedConfig stage(Runnable onChange) {
        return new StagedConfig(this, onChange);
    }

    /** Starts the subscription. */
    public ConfigSubscriber start(ConfigListener listener) {
        ConfigSubscriber subscriber = new ConfigSubscriber(
                calls,
                subscription.toBuilder().setNamespace(calls.namespace()).build(),
                identity,
                listener,
                cache == null ? null : cache(cache));
        subscriber.begin(cacheAfter);
        return subscriber;
    }

    private ConfigCache cache(Path directory) {
        return subscription.getResolve()
                ? ConfigCache.resolved(directory, calls.namespace(), cacheSecrets)
                : new ConfigCache(directory, calls.namespace(), cacheSecrets);
    }

    /**
     * Starts the subscription and returns a view of the newest versions with typed access. The view is ready once the
     * initial state has been loaded from the cluster or, marked as stale, from the cache.
     */
    public LiveConfig open() {
        return new LiveConfig(this);
    }

    /**
     * Starts the subscription and waits for the initial state, so that a value that has not arrived yet is not mistaken
     * for a missing one.
     *
     * @throws StoreException with DEADLINE_EXCEEDED on timeout; the subscription is then closed
     */
    public LiveConfig open(Duration timeout) throws InterruptedException {
        LiveConfig opened = open();
        boolean ready = false;
        try {
            ready = opened.await(timeout);
        } finally {
            if (!ready) {
                opened.close();
            }
        }
        if (!ready) {
            throw new StoreException(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "configuration: not loaded within " + timeout.toMillis()
                            + " ms (expected: a reachable member, or a cache from an earlier run with cachedIn)");
        }
        return opened;
    }
}
