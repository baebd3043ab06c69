package dev.store.api.client;

import dev.store.api.Internal;
import dev.store.api.Limits;
import dev.store.api.access.AccessClient;
import dev.store.api.configuration.ConfigClient;
import dev.store.api.discovery.ServicesClient;
import dev.store.api.locks.LockClient;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Store cluster. Thread-safe; create one and share it.
 *
 * <pre>{@code
 * try (StoreClient store = StoreClient.connect("127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420")) {
 *     long revision = store.kv().put("config/currency", "EUR").join().revision();
 *     store.kv().get("config/currency").join().utf8();
 * }
 * }</pre>
 *
 * <p>The client connects lazily, on the first call. Any member can serve any call. If a member fails, the call fails
 * over to the next one, until it gets a response or times out.
 *
 * <p>Futures complete on a network thread unless you set {@link StoreClientBuilder#callbackExecutor}. Do not block in a
 * {@code thenApply} callback; use {@code thenApplyAsync} instead.
 */
public final class StoreClient implements AutoCloseable {
    private final CallScope scope;
    private @Nullable LockClient locks;

    StoreClient(CallScope scope) {
        this.scope = scope;
    }

    /**
     * Creates a client with the default settings.
     *
     * @param endpoints comma-separated {@code host:port} of some or all members
     * @throws IllegalArgumentException if the list is malformed
     */
    public static StoreClient connect(String endpoints) {
        return builder().endpoints(endpoints).build();
    }

    /** Returns a builder for a client with custom settings. */
    public static StoreClientBuilder builder() {
        return new StoreClientBuilder();
    }

    /**
     * Returns a view of this client in another namespace: 1 to 63 of a-z, 0-9 and '-', starting with a letter or digit.
     */
    public StoreClient namespace(String namespace) {
        return new StoreClient(scope.with(scope.settings.withNamespace(checkedNamespace(namespace))));
    }

    /** Returns a view of this client with another call timeout: more than 0, at most 5 minutes. */
    public StoreClient timeout(Duration timeout) {
        return new StoreClient(scope.with(scope.settings.withTimeout(timeout)));
    }

    /** Keys, values and transactions. */
    public KvClient kv() {
        return new KvClient(scope);
    }

    /** Watches. */
    public WatchClient watch() {
        return new WatchClient(scope);
    }

    /** Leases. */
    public LeaseClient leases() {
        return new LeaseClient(scope);
    }

    /** Configuration entries: publish, read and subscribe. */
    public ConfigClient config() {
        return new ConfigClient(calls());
    }

    /**
     * Locks, semaphores, elections, barriers and latches. Always returns the same instance, whose locks share a lease.
     */
    public synchronized LockClient locks() {
        LockClient made = locks;
        if (made == null) {
            made = new LockClient(leases(), calls());
            locks = made;
        }
        return made;
    }

    /** Authentication and access control: users, roles, tokens and quotas. */
    public AccessClient access() {
        return new AccessClient(calls());
    }

    /** Members of the cluster. */
    public ClusterClient cluster() {
        return new ClusterClient(scope);
    }

    /** Member status and backups. */
    public MaintenanceClient maintenance() {
        return new MaintenanceClient(scope);
    }

    /** Service discovery: registration, resolution, watches and client-side load balancing. */
    public ServicesClient services() {
        return new ServicesClient(calls());
    }

    /** Internal: the call layer that the clients for services, configuration and locks are built on. */
    @Internal
    public Calls calls() {
        return new Calls(scope);
    }

    /** The highest revision that this client has seen in a response or event of this namespace; 0 before the first. */
    public long lastRevision() {
        return scope.revisionTracker.floor();
    }

    /** The endpoints of the members that the client uses. */
    public List<String> endpoints() {
        return scope.context.endpoints().addresses();
    }

    /**
     * Closes the connections, which all views of this client share. Calls in flight fail with CANCELED.
     * Waits up to 5 s for pending writes to the on-disk caches, even if the thread is interrupted. No write starts afterwards.
     */
    @Override
    public void close() {
        scope.context.close();
        scope.context.caches().close();
    }

    static String checkedNamespace(String namespace) {
        boolean valid = !namespace.isEmpty() && namespace.length() <= Limits.NAME_CHARACTERS;
        for (int i = 0; valid && i < namespace.length(); i++) {
            char c = namespace.charAt(i);
            valid = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c == '-' && i > 0);
        }
        if (!valid) {
            throw new IllegalArgumentException("namespace: \"" + namespace + "\" (expected: 1 to "
                    + Limits.NAME_CHARACTERS + " of a-z, 0-9 and '-', starting with a letter or digit)");
        }
        // Normalize the name, so that the default namespace has only one session.
        return namespace.equals("default") ? "" : namespace;
    }
}
