package dev.store.server.mesh.traffic;

import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.CallDestination;
import dev.store.api.v1.DescribedInstance;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServiceCalls;
import dev.store.api.v1.ServicePolicy;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.ServiceStanding;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Divides the calls to a service among its instances, and says why. It describes the current state and a dry run's alike. */
final class CallShares {
    private final ServiceStanding standing;
    private final String service;
    private final ResolvedService called;
    private final Balancing balancing;
    private final List<ServiceRoutes.Target> targets;

    /** The percentage of the default route's calls for each instance that any route sends calls to. */
    private final Map<InstanceKey, Double> percents = new HashMap<>();

    private final Set<InstanceKey> offered = new HashSet<>();
    private final Set<InstanceKey> serving = new HashSet<>();

    CallShares(ServiceRoutes routes, ServiceStanding standing) {
        this.standing = standing;
        this.service = routes.service();
        this.called = Objects.requireNonNullElseGet(
                standing.forCallers(),
                () -> new ResolvedService(
                        service, 0, ServicePolicy.getDefaultInstance(), 0, false, List.of(), List.of()));
        this.balancing = Stream.of(
                        routes.policy().getBalancing(), called.policy().getBalancing())
                .filter(one -> one != Balancing.BALANCING_UNSPECIFIED)
                .findFirst()
                .orElse(Balancing.BALANCING_WEIGHTED);
        this.targets = routes.targets(called);
        // A list of instances that several other routes share is visited once.
        Set<List<InstanceState>> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        for (ServiceRoutes.Target target : targets) {
            List<InstanceState> instances = target.serving();
            CallDestination to = target.destination();
            if (instances != null
                    && to.getService().equals(service)
                    && (visited.add(instances) || to.getDefaultRoute())) {
                divide(to.getDefaultRoute() ? to.getPercent() : 0, instances);
            }
        }
        called.instances().forEach(one -> offered.add(key(one)));
        called.serving().forEach(one -> serving.add(key(one)));
    }

    private void divide(double percent, List<InstanceState> instances) {
        long total = instances.stream().mapToLong(this::appliedWeight).sum();
        instances.forEach(one -> percents.merge(key(one), percent * appliedWeight(one) / total, Double::sum));
    }

    private long appliedWeight(InstanceState state) {
        return ignoresWeights() ? 1 : weight(state.getInstance());
    }

    private boolean ignoresWeights() {
        return balancing == Balancing.BALANCING_ROUND_ROBIN || balancing == Balancing.BALANCING_RANDOM;
    }

    private static int weight(Instance instance) {
        return instance.getWeight() == 0 ? Instances.DEFAULT_WEIGHT : instance.getWeight();
    }

    private static InstanceKey key(InstanceState state) {
        return InstanceKey.of(state.getInstance());
    }

    /** @param evacuated whether this region is evacuated */
    ServiceCalls calls(boolean evacuated) {
        ServiceCalls.Builder calls =
                ServiceCalls.newBuilder().setBalancing(balancing).setCalledInstances(percents.size());
        if (called.failsOver()) {
            calls.setFailover(called.failover());
        }
        Set<String> problems = new LinkedHashSet<>();
        for (ServiceRoutes.Target target : targets) {
            CallDestination destination = target.destination();
            List<InstanceState> instances = target.serving();
            if (target.shown()) {
                calls.addDestinations(
                        instances == null
                                ? destination
                                : destination.toBuilder()
                                        .setInstances(instances.size())
                                        .build());
            }
            if (instances != null && instances.isEmpty()) {
                problems.add(failure(target));
                calls.setFailingPercent(
                        calls.getFailingPercent() + (destination.getDefaultRoute() ? destination.getPercent() : 0));
            }
        }
        if (called.isProtected()) {
            problems.add("too many instances have failed at once, so the service is protected: they still get calls");
        }
        if (evacuated && standing.staysHere()) {
            problems.add("this region is evacuated, but calls stay here, because "
                    + (called.policy().getFailoverCount() == 0
                            ? "the service has no failover policy"
                            : "no fresh region has healthy instances for them"));
        }
        if (called.policy().getStandbyForCount() > 0 && local().noneMatch(CallShares::isAvailable)) {
            problems.add("it is the standby of "
                    + String.join(", ", called.policy().getStandbyForList()) + ", and has no available instance");
        }
        return calls.addAllProblems(problems).addAllNotes(notes()).build();
    }

    private static boolean isAvailable(InstanceState state) {
        return state.getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL
                && !state.getInstance().getDraining();
    }

    private String failure(ServiceRoutes.Target target) {
        CallDestination to = target.destination();
        boolean all = to.getPercent() == TrafficShares.WHOLE;
        String part = all
                ? "all calls"
                : BigDecimal.valueOf(to.getPercent()).stripTrailingZeros().toPlainString() + "% of the calls";
        if (!target.shown()) {
            return (to.getDefaultRoute() ? part : "some calls")
                    + " fail, because their route leads to no available instance";
        }
        boolean oneRoute =
                targets.stream().allMatch(other -> other.destination().getDefaultRoute());
        String route = to.getRoute().isEmpty() ? " that match no route" : " of route \"" + to.getRoute() + "\"";
        String version = to.getSubset().isEmpty() && to.getService().equals(service)
                ? called.policy().getDefaultVersion()
                : "";
        return part + (oneRoute ? "" : route) + " fail, because " + Destinations.name(to.getService(), to.getSubset())
                + " has no available instance" + (version.isEmpty() ? "" : " of the default version " + version)
                + (to.getPort().isEmpty() ? "" : " with a port named " + to.getPort());
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        ServicePolicy policy = called.policy();
        if (ignoresWeights()) {
            notes.add("the balancing algorithm ignores weights");
        } else if (balancing != Balancing.BALANCING_WEIGHTED) {
            notes.add("the shares also depend on "
                    + (balancing == Balancing.BALANCING_CONSISTENT_HASH
                            ? "the keys of the calls"
                            : "each instance's load"));
        }
        if (!policy.getDefaultVersion().isEmpty()) {
            notes.add("calls that name no version or subset go to version " + policy.getDefaultVersion());
        }
        long zones = called.serving().stream()
                .map(one -> one.getInstance().getZone())
                .distinct()
                .limit(2)
                .count();
        if (zones > 1 && !policy.getNoZonePreference()) {
            notes.add("a caller with a zone prefers the instances in that zone");
        }
        if (policy.getStandbyForCount() > 0) {
            notes.add("it is the standby of " + String.join(", ", policy.getStandbyForList()));
        }
        return notes;
    }

    private Stream<InstanceState> local() {
        return Stream.ofNullable(standing.local()).flatMap(local -> local.instances().stream());
    }

    /** The local instances, and then those of the failover targets that callers get. */
    Stream<InstanceState> instances() {
        return Stream.concat(local(), called.instances().stream().filter(Instances::isCopy));
    }

    /** Describes one of {@link #instances}, without the details of its health. */
    DescribedInstance.Builder describe(InstanceState state) {
        Instance instance = state.getInstance();
        String host = instance.getAddress().contains(":") ? "[" + instance.getAddress() + "]" : instance.getAddress();
        String node = instance.getNode();
        return DescribedInstance.newBuilder()
                .setNode(node)
                .setId(instance.getId())
                .setAddress(
                        instance.getPortsCount() == 0
                                ? instance.getAddress()
                                : host + ":" + instance.getPorts(0).getNumber())
                .setVersion(instance.getVersion())
                .setZone(instance.getZone())
                .setWeight(weight(instance))
                .setStatus(state.getStatus())
                .setSource(Instances.isCopy(state) ? node.substring(0, node.indexOf('/')) : "")
                .setCalled(percents.containsKey(key(state)))
                .setPercent(percents.getOrDefault(key(state), 0.0))
                .setReason(reason(state));
    }

    private String reason(InstanceState state) {
        boolean critical = state.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL;
        Double percent = percents.get(key(state));
        if (percent != null) {
            return percent == 0 ? "only other routes lead to it" : critical ? "the service is protected" : "";
        }
        if (state.getInstance().getDraining()) {
            return "drained by "
                    + (state.getOverride().getDraining()
                            ? "an operator"
                            : state.getDrainedByNode() ? "its node" : "its application");
        }
        if (!offered.contains(key(state))) {
            return "this region is evacuated";
        }
        if (!serving.contains(key(state))) {
            return "it is critical";
        }
        String version = called.policy().getDefaultVersion();
        return version.isEmpty() || version.equals(state.getInstance().getVersion())
                ? "no route leads to it"
                : "the default version is " + version;
    }
}
