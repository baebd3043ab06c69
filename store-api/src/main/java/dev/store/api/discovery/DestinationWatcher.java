package dev.store.api.discovery;

import com.google.re2j.PatternSyntaxException;
import dev.store.api.client.Calls;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficPolicy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Watches a service, its traffic policy, and the services that the policy routes to. A new policy takes effect only
 * when all of those services have been loaded, so that no call fails during the switch.
 */
final class DestinationWatcher implements AutoCloseable {
    /** How long the first calls wait for the services that the policy leads to. The caller may not be allowed to read one. */
    private static final Duration TARGETS_TIMEOUT = Duration.ofSeconds(2);

    private final ServicesClient services;
    private final String service;
    private final Listener listener;
    private final PolicyWatch policies;
    private final Map<String, WatchedService> followed = new HashMap<>();
    private CallRouter wanted;
    private CallRouter inForce;
    private volatile TrafficPolicy newest = TrafficPolicy.getDefaultInstance();
    private boolean policyKnown;
    private boolean awaitsTargets = true;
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
        this.wanted = CallRouter.none(service);
        this.inForce = wanted;
        this.policies = new PolicyWatch(calls, service, policy -> {
            newest = policy;
            calls.workers().execute(() -> adoptNewestPolicy(false));
        });
        var unused = policies.known().thenRun(() -> {
            calls.workers().execute(() -> adoptNewestPolicy(true));
            calls.after(TARGETS_TIMEOUT, () -> calls.workers().execute(this::stopAwaitingTargets));
        });
    }

    private void stopAwaitingTargets() {
        synchronized (this) {
            if (!awaitsTargets) {
                return;
            }
            awaitsTargets = false;
        }
        settle();
    }

    DestinationWatcher start() {
        follow(Set.of(service));
        policies.start();
        return this;
    }

    /** The watch of one service. */
    private final class WatchedService implements ServiceListener {
        private final boolean main;
        /** Completes once the watch has started. */
        private final CompletableFuture<ResumableServiceWatch> watch = new CompletableFuture<>();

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
                if (!followed.containsKey(name)) {
                    WatchedService one = new WatchedService(name.equals(service));
                    followed.put(name, one);
                    begun.put(name, one);
                }
            }
        }
        begun.forEach((name, one) -> one.watch.complete(services.follow(name, one)));
    }

    /** Adopts the newest policy. Concurrent runs are safe, because each reads the newest one. */
    private void adoptNewestPolicy(boolean known) {
        CallRouter next;
        synchronized (this) {
            next = newest.equals(wanted.policy()) ? wanted : compile(newest);
            wanted = next;
            policyKnown |= known;
        }
        follow(names(next));
        settle();
    }

    /**
     * Compiles a policy. Keeps the previous one if a regular expression is invalid here, although a newer member
     * accepted it.
     */
    private CallRouter compile(TrafficPolicy policy) {
        try {
            return new CallRouter(service, policy);
        } catch (PatternSyntaxException e) {
            return wanted;
        }
    }

    private static Set<String> names(CallRouter router) {
        return router.destinations().stream()
                .map(CallRouter.Destination::service)
                .collect(Collectors.toSet());
    }

    /** Activates the pending policy if all its target services have been loaded, and notifies the listener. */
    private void settle() {
        synchronized (this) {
            if (closed || !policyKnown || state(service) == null) {
                return;
            }
            if (names(wanted).stream().allMatch(name -> state(name) != null)) {
                inForce = wanted;
                awaitsTargets = false;
            }
            if (awaitsTargets) {
                // The first calls would ignore the policy.
                return;
            }
        }
        listener.changed();
        closeUnusedWatches();
    }

    /** Closes the watches of services that no route leads to anymore. */
    private void closeUnusedWatches() {
        Map<String, WatchedService> gone = new HashMap<>(followed());
        synchronized (this) {
            gone.keySet().removeAll(names(wanted));
            gone.keySet().removeAll(names(inForce));
            followed.keySet().removeAll(gone.keySet());
        }
        end(gone);
    }

    private static void end(Map<String, WatchedService> gone) {
        gone.values().forEach(one -> {
            var unused = one.watch.thenAccept(ResumableServiceWatch::close);
        });
    }

    private synchronized Map<String, WatchedService> followed() {
        return Map.copyOf(followed);
    }

    /** The router of the active policy. */
    synchronized CallRouter router() {
        return inForce;
    }

    /** The state of a service; null until it has been loaded. */
    synchronized @Nullable ServiceState state(String name) {
        WatchedService one = followed.get(name);
        return one == null ? null : one.state;
    }

    /** The service's own policy. */
    synchronized ServicePolicy policy(String name) {
        WatchedService one = followed.get(name);
        return one == null ? ServicePolicy.getDefaultInstance() : Objects.requireNonNull(one.policy);
    }

    @Override
    public void close() {
        Map<String, WatchedService> open;
        synchronized (this) {
            closed = true;
            open = followed();
            followed.clear();
        }
        policies.close();
        end(open);
    }
}
