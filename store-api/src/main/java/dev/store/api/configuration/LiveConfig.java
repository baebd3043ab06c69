package dev.store.api.configuration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.client.LiveResource;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A continuously updated view of this instance's configuration, with typed access and listeners for single keys.
 * Thread-safe.
 *
 * <pre>{@code
 * try (LiveConfig config = store.config().follow().entry("pay/limits").cachedIn(directory).open()) {
 *     config.await(Duration.ofSeconds(10));
 *     config.onKey("pay/limits", "max.amount", (before, now) -> resize(now));
 *     long amount = config.values("pay/limits").integer("max.amount", 100);
 * }
 * }</pre>
 */
public final class LiveConfig implements LiveResource, AutoCloseable {
    /** Receives the changes of one key. */
    public interface KeyListener {
        /**
         * Called when the value of the key changes.
         *
         * @param before the previous value; null if there was none
         * @param now the new value; null if there is none
         */
        void onChange(@Nullable Object before, @Nullable Object now);
    }

    private final Map<ConfigName, ConfigVersion> versions = new ConcurrentHashMap<>();
    private final Map<ConfigName, ConfigVersion> accepted = new ConcurrentHashMap<>();

    /** The accepted versions at the end of the last batch. */
    @GuardedBy("whole")
    private final Map<ConfigName, ConfigVersion> whole = new HashMap<>();

    /** The versions of the current batch that the listeners have accepted. Only the listener's thread uses them. */
    private final Map<ConfigName, ConfigVersion> batch = new HashMap<>();

    private final Map<ConfigName, StoreException> unresolved = new ConcurrentHashMap<>();
    private final List<ConfigListener> listeners = new CopyOnWriteArrayList<>();
    private final ConfigSubscriber subscriber;
    /** Why the subscription closed; null while it is open. Guarded by {@code listeners}. */
    private @Nullable End end;

    /**
     * The final state of the subscription.
     *
     * @param cause null if the application closed it
     */
    private record End(@Nullable StoreException cause) {}

    LiveConfig(ConfigPlan plan) {
        subscriber = plan.start(new Forwarding());
    }

    /** Forwards each callback to all listeners, even if one of them throws. */
    private final class Forwarding implements ConfigListener {
        @Override
        public void onChange(ConfigChange change) {
            changed(change);
        }

        @Override
        public void onUnresolved(ConfigName name, StoreException cause) {
            unresolved.put(name, cause);
            notifyListeners(listener -> listener.onUnresolved(name, cause));
        }

        @Override
        public void onResolved(ConfigName name) {
            unresolved.remove(name);
            notifyListeners(listener -> listener.onResolved(name));
        }

        @Override
        public void onBatchComplete() {
            synchronized (whole) {
                batch.values().forEach(version -> keep(whole, version));
            }
            batch.clear();
            notifyListeners(ConfigListener::onBatchComplete);
        }

        @Override
        public void onInStep() {
            notifyListeners(ConfigListener::onInStep);
        }

        @Override
        public void onInterrupted(StoreException cause) {
            notifyListeners(listener -> listener.onInterrupted(cause));
        }

        @Override
        public void onCacheFailure(RuntimeException cause) {
            notifyListeners(listener -> listener.onCacheFailure(cause));
        }

        @Override
        public void onClosed(@Nullable StoreException cause) {
            synchronized (listeners) {
                end = new End(cause);
            }
            notifyListeners(listener -> listener.onClosed(cause));
        }
    }

    private void changed(ConfigChange change) {
        ConfigVersion before = versions.get(change.name());
        keep(versions, change.version());
        ConfigChange seen = new ConfigChange(change.version(), before, change.kind());
        notifyListeners(listener -> listener.onChange(seen));
        keep(accepted, change.version());
        batch.put(change.name(), change.version());
    }

    private static void keep(Map<ConfigName, ConfigVersion> into, ConfigVersion version) {
        into.compute(version.name(), (name, before) -> version.deleted() ? null : version);
    }

    /** Calls all listeners, then rethrows the first exception. */
    @SuppressWarnings("ReferenceEquality")
    private void notifyListeners(Consumer<ConfigListener> call) {
        Throwable first = null;
        for (ConfigListener listener : listeners) {
            try {
                call.accept(listener);
            } catch (RuntimeException | Error e) {
                if (first == null) {
                    first = e;
                } else if (first != e) {
                    first.addSuppressed(e);
                }
            }
        }
        if (first instanceof Error error) {
            throw error;
        }
        if (first instanceof RuntimeException failure) {
            throw failure;
        }
    }

    /** Completes when the initial state has been loaded. */
    public CompletableFuture<Void> ready() {
        return subscriber.begun();
    }

    /** Waits until the initial state has been loaded. Returns false on timeout. */
    public boolean await(Duration timeout) throws InterruptedException {
        try {
            subscriber.begun().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    /**
     * The newest delivered version of an entry, even if a listener rejected it; empty if the entry does not exist or
     * has not arrived yet.
     */
    public Optional<ConfigVersion> version(String entry) {
        return Optional.ofNullable(versions.get(ConfigName.of(entry))).map(this::marked);
    }

    /** The last version of an entry for which no listener threw an exception; empty if there is none, or if it was a deletion. */
    public Optional<ConfigVersion> accepted(String entry) {
        return Optional.ofNullable(accepted.get(ConfigName.of(entry))).map(this::marked);
    }

    /**
     * The {@linkplain #accepted accepted} versions of all entries after the last {@linkplain ConfigListener#onBatchComplete batch}.
     * Unlike separate reads, it never sees a publication while that is being delivered.
     */
    public Map<ConfigName, ConfigVersion> snapshot() {
        Map<ConfigName, ConfigVersion> copy;
        synchronized (whole) {
            copy = new HashMap<>(whole);
        }
        copy.replaceAll((name, version) -> marked(version));
        return Map.copyOf(copy);
    }

    private ConfigVersion marked(ConfigVersion version) {
        StoreException cause = unresolved.isEmpty() ? null : unresolved.get(version.name());
        boolean denied = cause != null && cause.code() == ErrorCode.PERMISSION_DENIED;
        return denied || subscriber.frozen() ? version.asStale() : version;
    }

    @Override
    public boolean stale() {
        return subscriber.stale();
    }

    @Override
    public Optional<StoreException> error() {
        return subscriber.error();
    }

    /**
     * Typed access to an entry. If the entry does not exist or has not arrived yet, it has no values and the defaults
     * apply. Use {@link #version} to check whether it exists.
     *
     * @throws StoreException if the entry is {@linkplain #unresolved unresolved} and has no earlier version
     */
    public ConfigValues values(String entry) {
        StoreException cause = unresolved(entry).orElse(null);
        Optional<ConfigVersion> version = Optional.ofNullable(versions.get(ConfigName.of(entry)));
        if (cause != null && version.isEmpty()) {
            throw new StoreException(cause.code(), String.valueOf(cause.getMessage()), Map.of(), cause);
        }
        return version.map(ConfigVersion::values).orElse(ConfigValues.NONE);
    }

    /** Why the placeholders of an entry cannot be replaced now; empty if they can. Its last good version stays in effect. */
    public Optional<StoreException> unresolved(String entry) {
        return Optional.ofNullable(unresolved.get(ConfigName.of(entry)));
    }

    /**
     * Adds a listener for all future changes and subscription events. If it throws on a change, the exception is
     * reported in the rollout status, and the other listeners are still called. If the subscription is already closed,
     * the listener gets {@code onClosed} immediately, on this thread.
     */
    public void onChange(ConfigListener listener) {
        End over;
        synchronized (listeners) {
            over = end;
            if (over == null) {
                listeners.add(listener);
            }
        }
        if (over != null) {
            listener.onClosed(over.cause());
        }
    }

    /**
     * Adds a listener for future changes to one key of a structured entry. A version that is not structured is skipped
     * and reported in the rollout status. The next version is then compared with the one before it.
     */
    public void onKey(String entry, String key, KeyListener listener) {
        listeners.add(new KeyChangeTracker(ConfigName.of(entry), key, listener));
    }

    /** Like {@link #onKey}, but first reports the current value, if there is one, with null as the previous value. */
    public void followKey(String entry, String key, KeyListener listener) {
        ConfigName name = ConfigName.of(entry);
        // Run in order with the changes, so that none is missed or reported twice.
        subscriber.runOnListenerThread(() -> {
            KeyChangeTracker tracker = new KeyChangeTracker(name, key, listener);
            listeners.add(tracker);
            tracker.begin(versions.get(name));
        });
    }

    /** Closes the subscription, and waits for its cache as {@link ConfigSubscriber#close} does. */
    @Override
    public void close() {
        subscriber.close();
    }
}
