package dev.store.api.discovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.re2j.PatternSyntaxException;
import dev.store.api.client.Calls;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.OpenCaches;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficPolicy;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Watches a service, its traffic policy, and the services that the policy routes to. A new policy takes effect only
 * when all of those services have been loaded, so that no call fails during the switch. A target whose service the
 * caller may not read gets no calls.
 */
final class DestinationWatcher implements AutoCloseable {
    /** How long a start from the cache waits for a policy or a target that the cache lacks. */
    private static final Duration CACHE_TIMEOUT = Duration.ofSeconds(2);

    private final ServicesClient services;
    private final String service;
    private final Listener listener;
    private final PolicyWatch policies;
    private final OpenCaches caches = new OpenCaches();

    /** The open watches, by service. The thread that removes one closes it. */
    @GuardedBy("this")
    private final Map<String, WatchedService> watched = new HashMap<>();

    /** The router of the newest valid policy. It becomes active once its services are loaded. */
    @GuardedBy("this")
    private CallRouter pending;

    /** The router that calls use. */
    @GuardedBy("this")
    private CallRouter active;

    /** The last policy received. A network thread writes it, and a worker compiles it. */
    private volatile TrafficPolicy newest = TrafficPolicy.getDefaultInstance();

    /** Whether the first policy or its absence is known. */
    @GuardedBy("this")
    private boolean policyKnown;

    /** Whether the first notification still waits for the policy, or for the services that it leads to. */
    @GuardedBy("this")
    private boolean starting = true;

    @GuardedBy("this")
    private boolean cacheTimedOut;

    @GuardedBy("this")
    private boolean closed;

    /** Receives change notifications. It is called on several threads, and may block. */
    interface Listener {
        /** The instances or the policy have changed. First called when both have been loaded. */
        void changed();

        /** Watching the service was interrupted. */
        void interrupted(StoreException cause);
    }

    DestinationWatcher(ServicesClient services, Calls calls, String service, Listener listener) {
        this.services = services;
        this.service = service;
        this.listener = listener;
        this.pending = CallRouter.none(service);
        this.active = pending;
        this.policies = new PolicyWatch(calls, service, policy -> {
            newest = policy;
            calls.workers().execute(() -> adoptNewestPolicy(false));
        });
        var _ = policies.known().thenRun(() -> calls.workers().execute(() -> adoptNewestPolicy(true)));
        calls.after(
                CACHE_TIMEOUT,
                () -> calls.workers().execute(() -> {
                    synchronized (this) {
                        cacheTimedOut = true;
                        if (!starting) {
                            return;
                        }
                    }
                    adoptNewestPolicy(false);
                }));
    }

    DestinationWatcher start() {
        follow(Set.of(service));
        ServiceCacheFile file = services.policyFile(service);
        policies.cacheIn(file == null ? null : file.addTo(caches));
        policies.start();
        return this;
    }

    /** The watch of one service. */
    private final class WatchedService implements ServiceListener {
        private final boolean main;
        /** Completes once the watch has started. */
        private final CompletableFuture<ResumableServiceWatch> watch = new CompletableFuture<>();

        private volatile boolean refused;
        private volatile @Nullable ServiceState state;
        private volatile ServicePolicy policy = ServicePolicy.getDefaultInstance();

        WatchedService(boolean main) {
            this.main = main;
        }

        @Override
        public void onUpdate(Update update) {
            policy = watch.join().policy(update.state().service());
            state = update.state();
            settle();
        }

        @Override
        public void onInterrupted(StoreException cause) {
            if (main) {
                listener.interrupted(cause);
            } else if (cause.code() == ErrorCode.PERMISSION_DENIED || cause.code() == ErrorCode.QUOTA_EXCEEDED) {
                refuse();
            }
        }

        @Override
        public void onEnded(StoreException cause) {
            if (!main) {
                refuse();
            }
        }

        private void refuse() {
            if (!refused) {
                refused = true;
                settle();
            }
        }
    }

    private void follow(Set<String> names) {
        Map<String, WatchedService> begun = new HashMap<>();
        synchronized (this) {
            if (closed) {
                return;
            }
            for (String name : names) {
                if (!watched.containsKey(name)) {
                    WatchedService one = new WatchedService(name.equals(service));
                    watched.put(name, one);
                    begun.put(name, one);
                }
            }
        }
        begun.forEach((name, one) -> one.watch.complete(
                services.follow(name, /* withReserve= */ true, one).addCacheTo(caches)));
    }

    /** Adopts the newest policy. Concurrent runs are safe, because each reads the newest one. */
    private void adoptNewestPolicy(boolean known) {
        CallRouter next;
        synchronized (this) {
            next = newest.equals(pending.policy()) ? pending : compile(newest);
            pending = next;
            policyKnown |= known;
        }
        follow(names(next));
        settle();
    }

    /**
     * Compiles a policy. Keeps the previous one if a regular expression is invalid here, although a newer member
     * accepted it.
     */
    @GuardedBy("this")
    private CallRouter compile(TrafficPolicy policy) {
        try {
            return new CallRouter(service, policy);
        } catch (PatternSyntaxException e) {
            return pending;
        }
    }

    private static Set<String> names(CallRouter router) {
        return router.destinations().stream()
                .map(CallRouter.Destination::service)
                .collect(Collectors.toSet());
    }

    /** Activates the pending policy if a member has responded for all its target services, and notifies the listener. */
    private void settle() {
        synchronized (this) {
            ServiceState own = state(service);
            boolean outage = own != null && own.stale() && cacheTimedOut;
            if (closed || own == null || (starting && !policyKnown && !outage)) {
                return;
            }
            Set<String> missing = new HashSet<>(names(pending));
            missing.removeIf(name -> state(name) != null);
            if (outage || missing.stream().allMatch(this::isRefused)) {
                active = missing.isEmpty() ? pending : pending.without(missing, active);
                starting = false;
            }
            if (starting) {
                // The first calls would ignore the policy.
                return;
            }
        }
        listener.changed();
        closeUnusedWatches();
    }

    private synchronized boolean isRefused(String name) {
        WatchedService one = watched.get(name);
        return one != null && one.refused;
    }

    /** Closes the watches of services that no route leads to anymore. */
    private void closeUnusedWatches() {
        Map<String, WatchedService> gone;
        synchronized (this) {
            gone = new HashMap<>(watched);
            gone.keySet().removeAll(names(pending));
            gone.keySet().removeAll(names(active));
            watched.keySet().removeAll(gone.keySet());
        }
        end(gone);
    }

    private static void end(Map<String, WatchedService> gone) {
        gone.values().forEach(one -> {
            var _ = one.watch.thenAccept(ResumableServiceWatch::stop);
        });
    }

    /** The router of the active policy. */
    synchronized CallRouter router() {
        return active;
    }

    /** The state of a service with its reserve; null until it has been loaded. */
    synchronized @Nullable ServiceState state(String name) {
        WatchedService one = watched.get(name);
        return one == null ? null : one.state;
    }

    /** Whether the policy or one of the services is not known to be current. */
    synchronized boolean stale() {
        return closed
                || policies.stale()
                || watched.values().stream()
                        .anyMatch(one -> one.state == null || one.watch.join().stale());
    }

    /** Whether the cluster refuses to update the service. */
    boolean frozen() {
        return mainWatch().filter(ResumableServiceWatch::frozen).isPresent();
    }

    /** The error that has ended the watch of the service. */
    Optional<StoreException> error() {
        return mainWatch().flatMap(ResumableServiceWatch::error);
    }

    private synchronized Optional<ResumableServiceWatch> mainWatch() {
        return Optional.ofNullable(watched.get(service)).map(one -> one.watch.getNow(null));
    }

    /** The service's own policy. */
    synchronized ServicePolicy policy(String name) {
        WatchedService one = watched.get(name);
        return one == null ? ServicePolicy.getDefaultInstance() : Objects.requireNonNull(one.policy);
    }

    @Override
    public void close() {
        Map<String, WatchedService> open;
        synchronized (this) {
            closed = true;
            open = Map.copyOf(watched);
            watched.clear();
        }
        policies.close();
        end(open);
        caches.close();
    }
}
