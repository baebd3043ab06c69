package dev.store.api.discovery;

import dev.store.api.v1.ServicePolicy;
import io.grpc.Attributes;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The routing data that the name resolver passes to a channel's balancer: the router, and the instances of each
 * destination.
 */
record ChannelRouting(CallRouter router, Map<CallRouter.Destination, Part> parts) {
    static final Attributes.Key<ChannelRouting> KEY = Attributes.Key.create("dev.store.api.discovery.plan");

    /**
     * The instances of one destination.
     *
     * @param tiers their names, as {@link #nameOf} returns them: the nearest ones, those of all zones, and the reserve. A tier gets calls
     *     while the channel can connect to none before it.
     * @param policy the policy that selects among them
     * @param noInstanceMessage the error message if there are none
     */
    record Part(List<Set<String>> tiers, ServicePolicy policy, String noInstanceMessage) {}

    /** A name for an instance that is unique across services, and across the ports that routes name. */
    static String nameOf(ServiceInstance instance) {
        String port = instance.ports().isEmpty() ? "" : instance.ports().get(0).getName();
        return instance.service() + "/" + port + "/" + instance.name();
    }
}
