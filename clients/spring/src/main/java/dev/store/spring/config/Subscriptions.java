package dev.store.spring.config;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.StagedConfig;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The open subscriptions of an application: one for each import. They deliver entries with Store's placeholders resolved. */
final class Subscriptions implements AutoCloseable {
    private static final Duration CACHE_AFTER = Duration.ofSeconds(3);
    private static final Duration CACHE_AFTER_IN_OUTAGE = Duration.ofMillis(100);

    private final StoreClient client;
    private final ConfigProperties settings;
    private final Identity identity;
    private final @Nullable CacheDirectory cache;
    private final Runnable onChange;
    private final Map<EntryResource, StagedConfig> imports = new ConcurrentHashMap<>();

    Subscriptions(
            StoreClient client,
            ConfigProperties settings,
            Identity identity,
            @Nullable CacheDirectory cache,
            Runnable onChange) {
        this.client = client;
        this.settings = settings;
        this.identity = identity;
        this.cache = cache;
        this.onChange = onChange;
    }

    List<StagedConfig> all() {
        return List.copyOf(imports.values());
    }

    /**
     * Returns the subscription of an import. The first call waits for its entries.
     *
     * @throws StoreException if a required import gets no response in time
     */
    StagedConfig ofImport(EntryResource resource) {
        StagedConfig subscription = imports.get(resource);
        if (subscription == null) {
            subscription = subscribe(resource);
            imports.put(resource, subscription);
        }
        return subscription;
    }

    private StagedConfig subscribe(EntryResource resource) {
        ConfigPlan plan = client.config().follow().as(identity).resolved();
        for (String entry : resource.entries()) {
            plan = plan.entry(entry);
        }
        boolean mayBeEmpty = resource.optional();
        Duration timeout = settings.patience();
        if (cache != null) {
            if (cache.readEarlier(resource).isPresent()) {
                mayBeEmpty = true;
                timeout = shortWait();
            }
            mayBeEmpty |= cache.wasEmptyInEarlierRelease(resource);
            plan = cache.attach(plan, resource).cacheAfter(shortWait());
        }
        StagedConfig subscription = plan.stage(onChange);
        // Entries that arrive after the timeout are ordinary changes.
        if (!await(subscription, timeout) && !mayBeEmpty) {
            subscription.close();
            throw importFailure(subscription.lastError().orElse(null));
        }
        return subscription;
    }

    /** Once one import has waited for the cluster in vain, the others do not wait again. */
    private Duration shortWait() {
        boolean outage =
                imports.values().stream().anyMatch(one -> !one.snapshot().confirmed());
        return Collections.min(List.of(settings.patience().dividedBy(2), outage ? CACHE_AFTER_IN_OUTAGE : CACHE_AFTER));
    }

    private static boolean await(StagedConfig subscription, Duration timeout) {
        try {
            subscription.ready().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } catch (InterruptedException e) {
            subscription.close();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the configuration was read", e);
        }
    }

    private StoreException importFailure(@Nullable StoreException cause) {
        if (cause != null
                && (cause.code() == ErrorCode.PERMISSION_DENIED || cause.code() == ErrorCode.UNAUTHENTICATED)) {
            return new StoreException(
                    cause.code(), "cannot import the configuration from Store: " + cause.getMessage(), Map.of(), cause);
        }
        return new StoreException(
                ErrorCode.DEADLINE_EXCEEDED,
                "cannot import the configuration from Store: no response from " + String.join(",", client.endpoints())
                        + " within " + settings.patience().toMillis() + " ms. Start the cluster, or check"
                        + " store.endpoints and store.ca; store.config.patience sets how long to wait. To start without"
                        + " a cluster, set store.enabled=false, import \"optional:store:\", or set store.config.cache,"
                        + " which works once the application has started with a cluster (with secret entries, it also needs"
                        + " store.config.cache-secrets=true)."
                        + " In a test, use @AutoConfigureStore from store-testing."
                        + (cause == null ? "" : " Last error: " + cause.getMessage()));
    }

    /** Closes all other subscriptions, which removes the application from the rollout status of their entries. */
    void retain(Predicate<StagedConfig> needed) {
        all().stream().filter(needed.negate()).forEach(StagedConfig::close);
        imports.values().removeIf(needed.negate());
    }

    @Override
    public void close() {
        retain(subscription -> false);
    }
}
