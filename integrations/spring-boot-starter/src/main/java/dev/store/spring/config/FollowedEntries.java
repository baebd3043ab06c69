package dev.store.spring.config;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The entries that the application was configured with, kept up to date as long as it runs. Thread-safe. */
public final class FollowedEntries implements AutoCloseable {
    /** What Store replaces by a value of another entry; other placeholders are Spring's. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{[\\w.@-]+/[\\w.@-]+[:}]");

    private final StoreClient client;
    private final ConfigProperties settings;
    private final Identity identity;
    private final Map<List<String>, LiveConfig> followed = new ConcurrentHashMap<>();
    private volatile boolean changed;
    private volatile Runnable listener = () -> {};

    FollowedEntries(StoreClient client, ConfigProperties settings, Identity identity) {
        this.client = client;
        this.settings = settings;
        this.identity = identity;
    }

    /** The client that reads them. */
    public StoreClient client() {
        return client;
    }

    /** Whether one has changed since it was first read. */
    boolean haveChanged() {
        return changed;
    }

    /** Tells somebody of each change from now on, on a thread that must not be held up. */
    void onChange(Runnable told) {
        listener = told;
    }

    /**
     * Those of a resource that exist, in its order.
     *
     * @throws StoreException if the cluster does not answer in time, and there must be an answer
     */
    List<ConfigVersion> read(EntryResource resource) {
        LiveConfig live = followed.computeIfAbsent(resource.entries(), entries -> follow(resource));
        List<ConfigVersion> versions = new ArrayList<>();
        for (String entry : resource.entries()) {
            live.version(entry).map(this::resolved).ifPresent(versions::add);
        }
        return versions;
    }

    private LiveConfig follow(EntryResource resource) {
        ConfigPlan plan = client.config().follow().as(identity);
        for (String entry : resource.entries()) {
            plan = plan.entry(entry);
        }
        String cache = settings.cache();
        if (cache != null && !cache.isEmpty()) {
            // A folder is for one subscription.
            plan = plan.cachedIn(
                    Path.of(cache, Integer.toHexString(resource.entries().hashCode())));
        }
        try {
            LiveConfig live;
            if (resource.optional()) {
                // What comes later is a change like others.
                live = plan.open();
                live.await(settings.patience());
            } else {
                live = plan.open(settings.patience());
            }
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
                        + " a cluster, set store.enabled=false, import \"optional:store:\", or set store.config.cache."
                        + " In a test, use @AutoConfigureStore from store-testing.",
                timeout.details(),
                timeout);
    }

    private final class Changes implements ConfigListener {
        @Override
        public void onChange(ConfigChange change) {
            changed = true;
            listener.run();
        }
    }

    private ConfigVersion resolved(ConfigVersion version) {
        if (!REFERENCE.matcher(version.text()).find()) {
            return version;
        }
        ConfigVersion resolved =
                client.config().resolved(version.name().toString()).join();
        // Others may be meant to see another version than this instance.
        return resolved.number() == version.number() ? resolved : version;
    }

    @Override
    public void close() {
        followed.values().forEach(LiveConfig::close);
        client.close();
    }
}
