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
 * Follows a service, its traffic policy, and the services that routes of that lead to. A policy is in force when all of those are
 * known, so that no call is lost on the way to a new one.
 */
final class Destinations implements AutoCloseable {
    /** How long the first calls wait for the services that the policy leads to. The caller may not be allowed to read one. */
    private static final Duration TARGETS_TIMEOUT = Duration.ofSeconds(2);

    private final ServicesClient services;
    private final String service;
    private final Listener listener;
    private final PolicyWatch policies;
    private final Map<String, Followed> followed = new HashMap<>();
    private Steering wanted;
    private Steering inForce;
    private volatile TrafficPolicy newest = TrafficPolicy.getDefaultInstance();
    private boolean policyKnown;
    private boolean awaitsTargets = true;
    private boolean closed;

    /** Is told of what changes, on several threads; may block. */
    interface Listener {
        /** Instances or the policy have changed; told first when both are known. */
        void changed();

        /** Watching the service was interrupted. */
        void interrupted(StoreException cause);
    }

    Destinations(ServicesClient services, Calls calls, String service, Listener listener) {
        this.services = services;
        this.service = service;
        this.listener = listener;
        this.wanted = Steering.none(service);
        this.inForce = wanted;
        this.policies = new PolicyWatch(calls, service, policy -> {
            newest = policy;
            calls.workers().execute(() -> steer(false));
        });
        var unused = policies.known().thenRun(() -> {
            calls.workers().execute(() -> steer(true));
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

    Destinations start() {
        follow(Set.of(service));
        policies.start();
        return this;
    }

    /** One service. */
    private final class Followed implements ServiceListener {
        private final boolean main;
        /** Known only after it has begun. */
        private final CompletableFuture<Following> watch = new CompletableFuture<>();

        private volatile @Nullable ServiceState state;
        private volatile ServicePolicy policy = ServicePolicy.getDefaultInstance();

        Followed(boolean main) {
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
        Map<String, Followed> begun = new HashMap<>();
        synchronized (this) {
            if (closed) {
                return;
            }
            for (String name : names) {
                if (!followed.containsKey(name)) {
                    Followed one = new Followed(name.equals(service));
                    followed.put(name, one);
                    begun.put(name, one);
                }
            }
        }
        begun.forEach((name, one) -> one.watch.complete(services.follow(name, one)));
    }

    /** Several may run at a time: each takes the newest policy, so that it is in force at the end. */
    private void steer(boolean known) {
        Steering next;
        synchronized (this) {
            next = newest.equals(wanted.policy()) ? wanted : understood(newest);
            wanted = next;
            policyKnown |= known;
        }
        follow(names(next));
        settle();
    }

    /** A policy with an expression that this client cannot read leaves all as it was; newer members may know more. */
    private Steering understood(TrafficPolicy policy) {
        try {
            return new Steering(service, policy);
        } catch (PatternSyntaxException e) {
            return wanted;
        }
    }

    private static Set<String> names(Steering steering) {
        return steering.destinations().stream()
                .map(Steering.Destination::service)
                .collect(Collectors.toSet());
    }

    /** Puts the wanted policy in force if all is known that it leads to, and tells of the change. */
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
        forget();
    }

    /** Follows no service any more that no route leads to. */
    private void forget() {
        Map<String, Followed> gone = new HashMap<>(followed());
        synchronized (this) {
            gone.keySet().removeAll(names(wanted));
            gone.keySet().removeAll(names(inForce));
            followed.keySet().removeAll(gone.keySet());
        }
        end(gone);
    }

    private static void end(Map<String, Followed> gone) {
        gone.values().forEach(one -> {
            var unused = one.watch.thenAccept(Following::close);
        });
    }

    private synchronized Map<String, Followed> followed() {
        return Map.copyOf(followed);
    }

    /** How calls are steered now. */
    synchronized Steering steering() {
        return inForce;
    }

    /** What is known of a service; null before anything is. */
    synchronized @Nullable ServiceState state(String name) {
        Followed one = followed.get(name);
        return one == null ? null : one.state;
    }

    /** The service's own policy. */
    synchronized ServicePolicy policy(String name) {
        Followed one = followed.get(name);
        return one == null ? ServicePolicy.getDefaultInstance() : Objects.requireNonNull(one.policy);
    }

    @Override
    public void close() {
        Map<String, Followed> open;
        synchronized (this) {
            closed = true;
            open = followed();
            followed.clear();
        }
        policies.close();
        end(open);
    }
}
