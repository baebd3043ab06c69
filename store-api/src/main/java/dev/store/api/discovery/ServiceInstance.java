package dev.store.api.discovery;

import dev.store.api.v1.CheckState;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A service instance as of some revision. Immutable. Two objects are equal if all their data is equal. */
public final class ServiceInstance {
    private static final int DEFAULT_WEIGHT = 100;

    private final InstanceState state;

    ServiceInstance(InstanceState state) {
        this.state = state;
    }

    InstanceState state() {
        return state;
    }

    private Instance instance() {
        return state.getInstance();
    }

    /** Name of the service. */
    public String service() {
        return instance().getService();
    }

    /** The host name, or another value that distinguishes instances with the same id. */
    public String node() {
        return instance().getNode();
    }

    /** Id of the instance on its node. */
    public String id() {
        return instance().getId();
    }

    /** {@code node/id}, which is unique within the service. */
    public String name() {
        return node() + "/" + id();
    }

    /** Host name or IP address. */
    public String address() {
        return instance().getAddress();
    }

    /**
     * Number of its first port. In a pick, that is the port which the traffic policy names, if it names one.
     *
     * @throws IllegalStateException if it has none
     */
    public int port() {
        return port("");
    }

    /**
     * Number of a port.
     *
     * @param name name of the port; empty for the first
     * @throws IllegalStateException if it has none of that name
     */
    public int port(String name) {
        for (Port port : instance().getPortsList()) {
            if (name.isEmpty() || port.getName().equals(name)) {
                return port.getNumber();
            }
        }
        throw new IllegalStateException("port: \"" + name + "\" (expected: one of instance " + this + ")");
    }

    /** The numbers of the ports that have a name, sorted by name. */
    public Map<String, Integer> portsByName() {
        Map<String, Integer> numbers = new TreeMap<>();
        ports().forEach(port -> numbers.put(port.getName(), port.getNumber()));
        numbers.remove("");
        return numbers;
    }

    ServiceInstance withFirstPort(String name) {
        List<Port> ordered = ports().stream()
                .sorted(Comparator.comparing(port -> !port.getName().equals(name)))
                .toList();
        return new ServiceInstance(state.toBuilder()
                .setInstance(instance().toBuilder().clearPorts().addAllPorts(ordered))
                .build());
    }

    List<Port> ports() {
        return instance().getPortsList();
    }

    /** Whether the instance has a port with this name. The empty name matches any port. */
    public boolean hasPort(String name) {
        return instance().getPortsList().stream()
                .anyMatch(port -> name.isEmpty() || port.getName().equals(name));
    }

    /** Version; empty if none was given. */
    public String version() {
        return instance().getVersion();
    }

    /** Zone; empty if unknown. */
    public String zone() {
        return instance().getZone();
    }

    /** Region; empty if unknown. */
    public String region() {
        return instance().getRegion();
    }

    /** The load-balancing weight relative to other instances, 1 to 6,553,500. */
    public int weight() {
        return instance().getWeight() == 0 ? DEFAULT_WEIGHT : instance().getWeight();
    }

    public List<String> tags() {
        return instance().getTagsList();
    }

    public Map<String, String> metadata() {
        return instance().getMetadataMap();
    }

    /** Whether the instance is draining, and should get no new traffic. */
    public boolean draining() {
        return instance().getDraining();
    }

    /** Whether it belongs to a failover target, and gets calls only if no other instance can be reached. */
    boolean reserve() {
        return state.getReserve();
    }

    ServiceInstance withoutReserveMark() {
        return reserve() ? new ServiceInstance(state.toBuilder().clearReserve().build()) : this;
    }

    /** The worst health of the instance's checks. */
    public Health health() {
        return Health.of(state.getStatus());
    }

    /**
     * Whether a check has been critical ever since registration. Such an instance is not called, even in a protected
     * service. While a service is protected, this is also true for dead instances that are not part of the mass failure.
     */
    public boolean starting() {
        return state.getChecksList().stream().anyMatch(CheckState::getNeverWell);
    }

    /** When the instance entered its current health state. */
    public Instant since() {
        return Instant.ofEpochMilli(state.getSinceMs());
    }

    /** Revision at which it was last registered or updated. */
    public long revision() {
        return state.getModRevision();
    }

    /** The instance's checks. The implicit check of an ephemeral instance is named {@code heartbeat}. */
    public List<CheckResult> checks() {
        return state.getChecksList().stream().map(CheckResult::of).toList();
    }

    /**
     * The current state of one check.
     *
     * @param output the output of its last result
     */
    public record CheckResult(String name, Health health, String output, Instant since) {
        static CheckResult of(CheckState check) {
            return new CheckResult(
                    check.getName(),
                    Health.of(check.getStatus()),
                    check.getOutput(),
                    Instant.ofEpochMilli(check.getSinceMs()));
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ServiceInstance instance && state.equals(instance.state);
    }

    @Override
    public int hashCode() {
        return Objects.hash(node(), id(), state.getModRevision());
    }

    @Override
    public String toString() {
        return service() + "/" + name() + " at " + address();
    }
}
