package dev.store.api.discovery;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A grpc-java load balancer that distributes a channel's calls like a {@link ServiceBalancer}: by the service's policy,
 * and with feedback from the outcomes of calls. It runs in the channel's synchronization context, except for its
 * pickers.
 */
final class ChannelBalancer extends LoadBalancer {
    /** The name of this load-balancing policy in a service config. */
    static final String NAME = "store_weighted";

    /** The attribute of an address group that holds its instance. */
    static final Attributes.Key<ServiceInstance> INSTANCE = Attributes.Key.create("dev.store.api.discovery.instance");

    private final Helper helper;
    private final Map<CallRouter.Destination, BackendSet> backendSets = new HashMap<>();
    private final Map<ConnectionKey, Connection> connections = new LinkedHashMap<>();
    private ChannelRouting routing = new ChannelRouting(CallRouter.none(""), Map.of());

    private record ConnectionKey(String instance, List<SocketAddress> addresses) {}

    private ChannelBalancer(Helper helper) {
        this.helper = helper;
    }

    /** Registers the provider for all channels. Idempotent. */
    static void register() {
        if (LoadBalancerRegistry.getDefaultRegistry().getProvider(NAME) == null) {
            LoadBalancerRegistry.getDefaultRegistry().register(new Provider());
        }
    }

    private static final class Provider extends LoadBalancerProvider {
        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public int getPriority() {
            return 5;
        }

        @Override
        public String getPolicyName() {
            return NAME;
        }

        @Override
        public LoadBalancer newLoadBalancer(Helper helper) {
            return new ChannelBalancer(helper);
        }
    }

    /** The connection to one instance. */
    private final class Connection implements SubchannelStateListener {
        private final Subchannel subchannel;
        private ServiceInstance instance;
        private ConnectivityState state = ConnectivityState.IDLE;
        private Status failure = Status.UNAVAILABLE;

        /** Whether the subchannel waits for a request to connect. It gets none until its tier is needed. */
        private boolean idle = true;

        Connection(ServiceInstance instance, EquivalentAddressGroup addresses) {
            this.instance = instance;
            subchannel = helper.createSubchannel(
                    CreateSubchannelArgs.newBuilder().setAddresses(addresses).build());
            subchannel.start(this);
        }

        void connect() {
            if (idle) {
                idle = false;
                subchannel.requestConnection();
            }
        }

        @Override
        public void onSubchannelState(ConnectivityStateInfo now) {
            if (now.getState() == ConnectivityState.SHUTDOWN) {
                return;
            }
            if (now.getState() == ConnectivityState.TRANSIENT_FAILURE) {
                failure = now.getStatus();
            }
            if (now.getState() == ConnectivityState.TRANSIENT_FAILURE || now.getState() == ConnectivityState.IDLE) {
                // The instance may have another address by now.
                helper.refreshNameResolution();
            }
            idle = now.getState() == ConnectivityState.IDLE;
            // A failed subchannel counts as failed until it is ready again, so that no call waits for it forever.
            if (state != ConnectivityState.TRANSIENT_FAILURE || now.getState() == ConnectivityState.READY) {
                state = now.getState();
            }
            update();
        }
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        routing = Objects.requireNonNullElse(resolved.getAttributes().get(ChannelRouting.KEY), routing);
        backendSets.keySet().retainAll(routing.parts().keySet());
        Map<ConnectionKey, Connection> gone = new LinkedHashMap<>(connections);
        for (EquivalentAddressGroup group : resolved.getAddresses()) {
            ServiceInstance instance =
                    Objects.requireNonNull(group.getAttributes().get(INSTANCE));
            ConnectionKey place = new ConnectionKey(ChannelRouting.nameOf(instance), group.getAddresses());
            connections.computeIfAbsent(place, key -> new Connection(instance, group)).instance = instance;
            gone.remove(place);
        }
        gone.forEach((place, connection) -> {
            connections.remove(place);
            connection.subchannel.shutdown();
        });
        if (connections.isEmpty()) {
            ChannelRouting.Part part = routing.parts().get(routing.router().main());
            fail(Status.UNAVAILABLE.withDescription(part == null ? "no such service" : part.noInstanceMessage()));
        } else {
            update();
        }
        return Status.OK;
    }

    @Override
    public void handleNameResolutionError(Status error) {
        // Keep using the existing connections, if there are any.
        if (connections.isEmpty()) {
            fail(error);
        }
    }

    private void fail(Status why) {
        PickResult result = PickResult.withError(why);
        helper.updateBalancingState(ConnectivityState.TRANSIENT_FAILURE, new FixedResultPicker(result));
    }

    private void update() {
        Map<CallRouter.Destination, List<Connection>> used = new HashMap<>();
        routing.parts().forEach((to, part) -> used.put(to, connect(part)));
        List<Connection> all = used.values().stream().flatMap(List::stream).toList();
        ConnectivityState state = stateOf(all);
        if (state == ConnectivityState.READY) {
            Map<CallRouter.Destination, Choice> choices = new HashMap<>();
            routing.parts().forEach((to, part) -> choices.put(to, choice(to, part, used.getOrDefault(to, List.of()))));
            helper.updateBalancingState(state, new Picker(routing.router(), choices));
        } else if (state == ConnectivityState.CONNECTING) {
            helper.updateBalancingState(state, new FixedResultPicker(PickResult.withNoResult()));
        } else {
            fail(failureOf(all));
        }
    }

    /** Connects to the tiers of a destination up to the first that has not failed, and returns the connections that get its calls. */
    private List<Connection> connect(ChannelRouting.Part part) {
        List<Connection> failed = List.of();
        for (Set<String> tier : part.tiers()) {
            List<Connection> own = connections.values().stream()
                    .filter(connection -> tier.contains(ChannelRouting.nameOf(connection.instance)))
                    .toList();
            own.forEach(Connection::connect);
            if (stateOf(own) != ConnectivityState.TRANSIENT_FAILURE) {
                return own;
            }
            failed = failed.isEmpty() ? own : failed;
        }
        return failed;
    }

    private Choice choice(CallRouter.Destination to, ChannelRouting.Part part, List<Connection> own) {
        Map<String, Subchannel> ready = new HashMap<>();
        List<ServiceInstance> called = new ArrayList<>();
        for (Connection connection : own) {
            if (connection.state == ConnectivityState.READY) {
                ready.put(connection.instance.name(), connection.subchannel);
                called.add(connection.instance.withoutReserveMark());
            }
        }
        BackendSet memory =
                backendSets.computeIfAbsent(to, made -> new BackendSet(BalancerOptions.of(Balancing.WEIGHTED)));
        // The name resolver has already filtered the instances, so turn off filtering here.
        memory.update(
                new ServiceState(to.service(), 0, true, called, true, false, 0),
                part.policy().toBuilder()
                        .clearDefaultVersion()
                        .setNoZonePreference(true)
                        .build(),
                routing.router().policy());
        PickResult noInstanceResult = switch (stateOf(own)) {
            // In state READY, the instances have just changed and a new picker will follow.
            case READY, CONNECTING -> PickResult.withNoResult();
            default ->
                PickResult.withError(
                        own.isEmpty() ? Status.UNAVAILABLE.withDescription(part.noInstanceMessage()) : failureOf(own));
        };
        return new Choice(memory, ready, noInstanceResult);
    }

    /** The best state among the connections. */
    private static ConnectivityState stateOf(Collection<Connection> some) {
        boolean hope = false;
        for (Connection connection : some) {
            if (connection.state == ConnectivityState.READY) {
                return ConnectivityState.READY;
            }
            hope |= connection.state != ConnectivityState.TRANSIENT_FAILURE;
        }
        return hope ? ConnectivityState.CONNECTING : ConnectivityState.TRANSIENT_FAILURE;
    }

    private static Status failureOf(Collection<Connection> some) {
        Status failure = Status.UNAVAILABLE;
        for (Connection connection : some) {
            failure = connection.failure;
        }
        return failure;
    }

    @Override
    public void shutdown() {
        connections.values().forEach(connection -> connection.subchannel.shutdown());
        connections.clear();
    }

    /**
     * The instances and subchannels of one destination.
     *
     * @param noInstanceResult the pick result if no instance is available
     */
    private record Choice(BackendSet instances, Map<String, Subchannel> ready, PickResult noInstanceResult) {}

    private static final class Picker extends SubchannelPicker {
        private final CallRouter router;
        private final Map<CallRouter.Destination, Choice> choices;

        Picker(CallRouter router, Map<CallRouter.Destination, Choice> choices) {
            this.router = router;
            this.choices = choices;
        }

        @Override
        public PickResult pickSubchannel(PickSubchannelArgs call) {
            PolicyConfigSelector.CallRouting way = call.getCallOptions().getOption(PolicyConfigSelector.ROUTING);
            Choice choice = choices.get(destination(call, way));
            if (choice == null) {
                // The call was routed by a newer policy, whose picker will follow.
                return PickResult.withNoResult();
            }
            Backend chosen = way == null ? choice.instances.choose("") : choice.instances.choose(way.key, way.last);
            Subchannel subchannel =
                    chosen == null ? null : choice.ready.get(chosen.instance().name());
            if (chosen == null || subchannel == null) {
                return choice.noInstanceResult;
            }
            if (way != null) {
                way.last = chosen;
            }
            return PickResult.withSubchannel(subchannel, new CallOutcomeTracer(choice.instances, chosen));
        }

        /**
         * The destination of a call. A call queued under an older policy is routed again, because its old destination
         * may be empty.
         */
        private CallRouter.Destination destination(
                PickSubchannelArgs call, PolicyConfigSelector.@Nullable CallRouting way) {
            if (way == null) {
                return router.main();
            }
            return router.isNewerThan(way.by)
                    ? router.of(new PolicyConfigSelector.GrpcCall(call)).destination()
                    : way.to;
        }
    }
}
