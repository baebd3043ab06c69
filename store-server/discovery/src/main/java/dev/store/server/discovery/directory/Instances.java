package dev.store.server.discovery.directory;

import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.Check;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.TrafficSubset;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Constants and helper methods for service instances, shared by the service registry and several protocol adapters. */
public final class Instances {
    /** The reserved service whose instances are the records of nodes. No ordinary service can have this name. */
    public static final String NODES = "/nodes";

    /** Adapter field: the address as a Consul client gave it, if that differs from the instance's. Empty means the node's. */
    public static final String CONSUL_ADDRESS = "consul.address";

    /** Adapter field: the address of the instance's node, for as long as the node has no record. */
    public static final String CONSUL_NODE_ADDRESS = "consul.nodeAddress";

    /** Adapter field: Consul's weight for the status warning, if it is not 1. */
    public static final String CONSUL_WARNING_WEIGHT = "consul.warningWeight";

    /** The interface that is recorded for a copy of another region's data, and for the instances of a standby. */
    public static final String COPIED = "link";

    /** The default weight of an instance, which corresponds to Consul's weight 1. */
    public static final int DEFAULT_WEIGHT = 100;

    private static final String NODE_ID = "node";
    private static final Pattern WEIGHT = Pattern.compile("[0-9]{1,5}");
    private static final int CONSUL_WEIGHT_MAX = 65_535;

    /** The metadata entry with the reason of a drain. */
    public static final String DRAIN_REASON = "consul-maintenance-reason";

    private Instances() {}

    /** The name of the node that an instance runs on. For the record of a node, this is the node's name as it was written. */
    public static String host(Instance instance) {
        return instance.getHost().isEmpty() ? instance.getNode() : instance.getHost();
    }

    /** Names the record of a node. */
    public static InstanceRef nodeRef(String name) {
        return InstanceRef.newBuilder()
                .setService(NODES)
                .setNode(name.toLowerCase(Locale.ROOT))
                .setId(NODE_ID)
                .build();
    }

    public static InstanceRef ref(Instance instance) {
        return InstanceRef.newBuilder()
                .setService(instance.getService())
                .setNode(instance.getNode())
                .setId(instance.getId())
                .build();
    }

    /** Whether an instance belongs to another region or to a standby service. Its node begins with that name and a slash. */
    public static boolean isCopy(InstanceState state) {
        return state.getFromInterface().equals(COPIED);
    }

    /** The region that an instance was copied from; empty if it runs in this one. */
    public static Optional<String> sourceRegion(InstanceState state) {
        String node = state.getInstance().getNode();
        return isCopy(state)
                ? Optional.of(node.substring(0, node.indexOf('/'))).filter(source -> !source.contains(":"))
                : Optional.empty();
    }

    /** Whether an instance belongs to a standby, and is shown under the name of the service that fails over. */
    public static boolean isStandby(InstanceState state) {
        return isCopy(state) && sourceRegion(state).isEmpty();
    }

    public static boolean isNode(Instance instance) {
        return instance.getService().equals(NODES);
    }

    /**
     * Whether the Consul API of release c3596341 registered an instance. That release stored no mark, so this goes by the form that it
     * gave every instance: an explicit weight and time of removal, no version, zone or region, ports without a protocol, and a TTL
     * only together with a reported check.
     */
    public static boolean isFromReleasedConsul(Instance instance) {
        return instance.getAdapterFieldsCount() == 0
                && instance.hasDeregisterAfterMs()
                && instance.getWeight() != 0
                && instance.getVersion().isEmpty()
                && instance.getZone().isEmpty()
                && instance.getRegion().isEmpty()
                && instance.getPortsList().stream()
                        .allMatch(port -> port.getProtocol().isEmpty()
                                && (port.getName().isEmpty() || port.getName().startsWith("check-")))
                && (instance.getTtlMs() == 0
                        || instance.getChecksList().stream().anyMatch(Check::hasReported));
    }

    /** The address of the node that an instance runs on. */
    public static String nodeAddress(InstanceState state) {
        Instance instance = state.getInstance();
        return state.hasNode()
                ? state.getNode().getInstance().getAddress()
                : instance.getAdapterFieldsOrDefault(CONSUL_NODE_ADDRESS, instance.getAddress());
    }

    /** False if the instance was registered without an address and uses that of its node. */
    public static boolean hasOwnAddress(Instance instance) {
        return !instance.getAdapterFieldsOrDefault(CONSUL_ADDRESS, instance.getAddress())
                .isEmpty();
    }

    /** The weight on Consul's scale, 0 to 65535, for the status warning or else for the status passing. */
    public static int consulWeight(Instance instance, boolean warning) {
        if (!warning) {
            return Math.max(1, instance.getWeight() / DEFAULT_WEIGHT);
        }
        String stored = instance.getAdapterFieldsOrDefault(CONSUL_WARNING_WEIGHT, "");
        return WEIGHT.matcher(stored).matches() ? Math.min(CONSUL_WEIGHT_MAX, Integer.parseInt(stored)) : 1;
    }

    /** Whether an instance belongs to a subset of a traffic policy. */
    public static boolean isIn(TrafficSubset subset, Instance instance) {
        return TrafficShares.isIn(subset, instance.getVersion(), instance.getTagsList(), instance.getMetadataMap());
    }
}
