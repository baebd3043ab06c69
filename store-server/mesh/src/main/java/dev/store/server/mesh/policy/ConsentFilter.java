package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficTarget;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the targets and mirrors out of routes whose {@code consent} does not list the routes' source. Unlike {@link TargetConsent},
 * it runs whenever routes are built for a client, so an owner can stop a route that is already published.
 */
final class ConsentFilter {
    private final RouteSource first;
    private final Function<String, @Nullable TrafficPolicy> lookup;
    private final Map<String, Optional<TrafficPolicy>> targets = new HashMap<>();
    private final Set<String> refusals = new LinkedHashSet<>();

    /** @param first the policy or gateway at which a call starts */
    ConsentFilter(RouteSource first, Function<String, @Nullable TrafficPolicy> lookup) {
        this.first = first;
        this.lookup = lookup;
    }

    /** Describes each target that was taken out. */
    Set<String> refusals() {
        return refusals;
    }

    /**
     * A route whose refused share goes to the instances of its own service. A gateway has none, so it responds with 503.
     *
     * @param chain the services whose policies a call has passed; the last one has the route
     */
    FlatRoute apply(FlatRoute route, List<String> chain) {
        List<TrafficTarget> own = List.of(TrafficTarget.newBuilder()
                .setService(chain.get(chain.size() - 1))
                .setWeight(FlatRoute.TOTAL_WEIGHT)
                .build());
        Map<TrafficTarget, List<TrafficTarget>> replaced = new HashMap<>();
        route.action().getTargetsList().stream()
                .filter(target -> refuses(target.getService(), chain))
                .forEach(target -> replaced.put(target, own));
        FlatRoute result = route.withTargets(replaced);
        TrafficRoute action = result.action();
        return action.hasMirror() && refuses(action.getMirror().getService(), chain)
                ? result.withAction(action.toBuilder().clearMirror().build())
                : result;
    }

    private boolean refuses(String service, List<String> chain) {
        // The consent of an inner policy's own service was checked on the way to it.
        if (service.equals(chain.get(chain.size() - 1))) {
            return false;
        }
        TrafficPolicy target = targets.computeIfAbsent(service, name -> Optional.ofNullable(lookup.apply(name)))
                .orElse(null);
        Optional<RouteSource> refused = Stream.concat(
                        Stream.of(first), chain.stream().skip(1).map(RouteSource::policy))
                .filter(source -> source.isRefusedBy(target))
                .findFirst();
        refused.ifPresent(source -> refusals.add(
                service + " gets no calls from this route, because its consent.from does not list " + source.item()));
        return refused.isPresent();
    }
}
