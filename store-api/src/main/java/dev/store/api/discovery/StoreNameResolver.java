package dev.store.api.discovery;

import dev.store.api.client.Calls;
import dev.store.api.client.StoreClient;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ServicePolicy;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.InternalConfigSelector;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC name resolver that watches one service for one channel. DNS records can change without any event from the
 * cluster. Host names are therefore resolved again on each change of the service, when the channel loses a connection,
 * and soon after a failed lookup.
 */
final class StoreNameResolver extends NameResolver {
    private static final Map<String, ?> BY_WEIGHT = Map.of(
            "loadBalancingConfig", List.of(Map.of(ChannelBalancer.NAME, Map.of()), Map.of("round_robin", Map.of())));
    /** Rate-limits DNS lookups, because a channel requests a refresh after each failed connection. */
    private static final Duration BETWEEN_LOOKUPS = Duration.ofSeconds(2);

    /** Resolves a host name. */
    interface Lookup {
        InetAddress[] all(String name) throws UnknownHostException;
    }

    private final StoreTarget target;
    private final StoreClient client;
    private final boolean ownsClient;
    private final Args args;
    private final Lookup lookup;
    private final Calls calls;
    private final CircuitBreaker inFlight = new CircuitBreaker();
    private final Object showing = new Object();
    private @Nullable DestinationWatcher destinations;
    private @Nullable Listener2 listener;
    private @Nullable PolicyConfigSelector rules;
    private @Nullable CallRouter ruled;
    private boolean lookupIsSet;
    private boolean closed;

    StoreNameResolver(StoreTarget target, StoreClient client, boolean ownsClient, Args args, Lookup lookup) {
        this.target = target;
        this.client = client;
        this.ownsClient = ownsClient;
        this.args = args;
        this.lookup = lookup;
        this.calls = client.calls();
    }

    @Override
    public String getServiceAuthority() {
        return target.service();
    }

    @Override
    public void start(Listener2 resolverListener) {
        StoreClient scoped = target.namespace().isEmpty() ? client : client.namespace(target.namespace());
        synchronized (this) {
            listener = resolverListener;
            destinations = new DestinationWatcher(
                            scoped.services(), scoped.calls(), target.service(), new DestinationWatcher.Listener() {
                                @Override
                                public void changed() {
                                    publish();
                                }

                                @Override
                                public void interrupted(StoreException cause) {
                                    // If the service has been loaded, keep using the last result.
                                    if (!isKnown()) {
                                        args.getSynchronizationContext()
                                                .execute(() -> resolverListener.onError(Status.UNAVAILABLE
                                                        .withDescription(cause.getMessage())
                                                        .withCause(cause)));
                                    }
                                }
                            })
                    .start();
        }
    }

    private synchronized boolean isKnown() {
        return destinations != null && destinations.state(target.service()) != null;
    }

    @Override
    public void refresh() {
        synchronized (this) {
            if (lookupIsSet || closed || !isKnown()) {
                return;
            }
            lookupIsSet = true;
        }
        calls.after(
                BETWEEN_LOOKUPS,
                () -> calls.workers().execute(() -> {
                    synchronized (this) {
                        lookupIsSet = false;
                    }
                    publish();
                }));
    }

    /**
     * Publishes the current state to the channel. May block. Runs are serialized, so that the newest state is published
     * last.
     */
    private void publish() {
        synchronized (showing) {
            publishNow();
        }
    }

    private void publishNow() {
        DestinationWatcher from;
        Listener2 to;
        synchronized (this) {
            from = destinations;
            to = listener;
            if (from == null || to == null || closed) {
                return;
            }
        }
        ServiceState known = from.state(target.service());
        if (known == null) {
            return;
        }
        CallRouter router = target.balancingOfChannel() ? CallRouter.none(target.service()) : from.router();
        ResolvedAddresses places = new ResolvedAddresses();
        Map<CallRouter.Destination, ChannelRouting.Part> parts = new HashMap<>();
        for (CallRouter.Destination destination : router.destinations()) {
            ServiceState state = from.state(destination.service());
            if (state != null) {
                ServicePolicy policy = router.balancingPolicy(destination, from.policy(destination.service()));
                InstanceSelection selection = selection(router, destination, policy, state);
                List<ServiceInstance> all = router.in(destination, state.instances());
                List<Set<String>> instances =
                        new ArrayList<>(List.of(places.add(selection.of(all, one -> one, _ -> false))));
                if (!target.balancingOfChannel() && !instances.getFirst().isEmpty()) {
                    instances.add(places.add(selection.usable(all, one -> one, /* reserve= */ false)));
                    instances.add(places.add(selection.usable(all, one -> one, /* reserve= */ true)));
                }
                parts.put(
                        destination,
                        new ChannelRouting.Part(
                                instances, policy, places.noInstanceMessage(destination.toString(), state)));
            }
        }
        if (!places.unresolved.isEmpty()) {
            refresh();
        }
        if (target.balancingOfChannel() && places.found.isEmpty()) {
            Status noInstances = Status.UNAVAILABLE.withDescription(places.noInstanceMessage(target.service(), known));
            args.getSynchronizationContext().execute(() -> to.onError(noInstances));
            return;
        }
        ResolutionResult result = result(router, new ChannelRouting(router, parts), places);
        args.getSynchronizationContext().execute(() -> to.onResult(result));
    }

    private InstanceSelection selection(
            CallRouter router, CallRouter.Destination to, ServicePolicy policy, ServiceState state) {
        ResolveRequest wanted = target.query().request();
        return new InstanceSelection(
                policy,
                state.isProtected(),
                // A subset specifies its own version.
                to.subset().isEmpty() ? wanted.getVersion() : "",
                wanted.getCallerZone(),
                wanted.getCallerRegion(),
                router.policy().getFailoverZonesList());
    }

    /** Collects the resolved addresses of instances. */
    private final class ResolvedAddresses {
        private final Map<String, EquivalentAddressGroup> found = new LinkedHashMap<>();
        private final Set<String> unresolved = new TreeSet<>();

        /** Resolves the addresses of instances, and returns the names of those that were resolved. */
        Set<String> add(List<ServiceInstance> instances) {
            Set<String> names = new HashSet<>();
            for (ServiceInstance instance : instances) {
                String name = ChannelRouting.nameOf(instance);
                if (!instance.hasPort(target.port())) {
                    continue;
                }
                try {
                    if (!found.containsKey(name)) {
                        found.put(
                                name,
                                new EquivalentAddressGroup(
                                        places(instance),
                                        Attributes.newBuilder()
                                                .set(ChannelBalancer.INSTANCE, instance)
                                                .build()));
                    }
                    names.add(name);
                } catch (UnknownHostException e) {
                    unresolved.add(instance.address());
                }
            }
            return names;
        }

        String noInstanceMessage(String of, ServiceState state) {
            String what = state.known() ? "no available instance" : "no such service";
            return "service: " + of + ": "
                    + (unresolved.isEmpty() ? what : "cannot resolve the host names " + unresolved) + " at revision "
                    + state.revision();
        }
    }

    private ResolutionResult result(CallRouter router, ChannelRouting routing, ResolvedAddresses places) {
        ResolutionResult.Builder result = ResolutionResult.newBuilder()
                .setAddressesOrError(StatusOr.fromValue(List.copyOf(places.found.values())));
        if (target.balancingOfChannel()) {
            return result.build();
        }
        Attributes.Builder attributes = Attributes.newBuilder().set(ChannelRouting.KEY, routing);
        Map<String, Object> config = new HashMap<>(BY_WEIGHT);
        if (router.hasPolicy()) {
            attributes.set(InternalConfigSelector.KEY, rules(router));
            config.put("retryThrottling", PolicyConfigSelector.throttling(router.policy()));
        }
        return result.setAttributes(attributes.build())
                .setServiceConfig(args.getServiceConfigParser().parseServiceConfig(config))
                .build();
    }

    /** The config selector of a policy, created once per policy. */
    private synchronized PolicyConfigSelector rules(CallRouter router) {
        PolicyConfigSelector made = rules;
        if (made == null || ruled != router) {
            made = new PolicyConfigSelector(router, inFlight, args.getServiceConfigParser());
            rules = made;
            ruled = router;
        }
        return made;
    }

    /** All addresses of an instance. */
    private List<SocketAddress> places(ServiceInstance instance) throws UnknownHostException {
        List<SocketAddress> places = new ArrayList<>();
        for (InetAddress address : lookup.all(instance.address())) {
            places.add(new InetSocketAddress(address, instance.port(target.port())));
        }
        return places;
    }

    @Override
    public void shutdown() {
        DestinationWatcher open;
        synchronized (this) {
            closed = true;
            open = destinations;
        }
        if (open != null) {
            open.close();
        }
        if (ownsClient) {
            client.close();
        }
    }
}
