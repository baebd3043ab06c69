package dev.store.server.mesh.traffic;

import com.google.common.collect.Lists;
import dev.store.api.internal.WorkBudget;
import dev.store.api.traffic.NearestZone;
import dev.store.api.traffic.RouteMatching;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.TargetSize;
import dev.store.api.v1.TrafficDecision;
import dev.store.api.v1.TrafficDestination;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficSubset;
import dev.store.api.v1.TrafficTarget;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.kernel.collections.LazyLists;
import dev.store.server.mesh.policy.CallerRules;
import dev.store.server.mesh.policy.FlatRoute;
import dev.store.server.mesh.policy.PortProtocols;
import dev.store.server.mesh.policy.ResolvedPolicy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the instances that the targets of a policy currently resolve to. */
final class Destinations {
    /** The most instances that are listed. */
    private static final int MAX_LISTED = 100;

    private static final long STEPS_PER_INSTANCE = 100;

    /**
     * A service as the caller may see it.
     *
     * @param service null if it is not registered
     * @param hidden whether the caller lacks permission to read it
     */
    record VisibleService(@Nullable ResolvedService service, boolean hidden) {
        static final VisibleService HIDDEN = new VisibleService(null, true);

        static VisibleService of(@Nullable ResolvedService service) {
            return new VisibleService(service, false);
        }
    }

    private final ResolvedPolicy resolved;
    private final TrafficPolicy policy;
    private static final String FAIL = ": calls to it fail";

    private final String zone;
    private final boolean verifiesInstances;
    private final Function<String, VisibleService> services;

    /** Many routes can have the same target. They share one list. */
    private final Map<TrafficTarget, List<InstanceState>> servingByTarget = new HashMap<>();

    /**
     * @param zone the caller's zone; empty if it is not known
     * @param verifiesInstances whether {@code tls.instance-ca} names CAs
     */
    Destinations(
            ResolvedPolicy resolved,
            TrafficPolicy policy,
            String zone,
            boolean verifiesInstances,
            Function<String, VisibleService> services) {
        this.resolved = resolved;
        this.policy = policy;
        this.zone = zone;
        this.verifiesInstances = verifiesInstances;
        this.services = services;
    }

    static String name(String service, String subset) {
        return subset.isEmpty() ? service : service.isEmpty() ? "subset " + subset : service + " subset " + subset;
    }

    /** Resolves a target of a {@link FlatRoute} to instances, and adds notes about anything unusual. */
    TrafficDestination of(TrafficTarget target, Set<String> notes) {
        String name = target.getService();
        String subset = FlatRoute.subsetName(target.getSubset());
        int weight = target.getWeight();
        TrafficDestination.Builder destination = TrafficDestination.newBuilder()
                .setService(name)
                .setSubset(subset)
                .setPort(target.getPort())
                .setWeight((int) Math.round((double) weight * TrafficShares.WHOLE / FlatRoute.TOTAL_WEIGHT));
        if (target.hasTls()) {
            destination.setTls(target.getTls());
        }
        VisibleService seen = services.apply(name);
        ResolvedService service = seen.service();
        if (seen.hidden()) {
            notes.add("the instances of " + name + " are not shown, because that needs read permission on the service");
            return destination.build();
        }
        if (service == null || service.instances().isEmpty()) {
            notes.add("service " + name + " has no instances" + (weight > 0 ? FAIL : ""));
            return destination.build();
        }
        List<InstanceState> serving = serving(service, target);
        if (serving.isEmpty()) {
            notes.add("no instance of " + name(name, subset)
                    + (target.getPort().isEmpty() ? "" : " with a port named " + target.getPort()) + " gets calls"
                    + (weight > 0 ? FAIL : ""));
        }
        if (service.failsOver()) {
            notes.add(name + " fails over: " + service.failover().getReason());
        }
        if (service.isProtected()) {
            notes.add("too many instances of " + name
                    + " are unhealthy: all of them get calls until enough have recovered");
        }
        serving.stream()
                .map(InstanceState::getInstance)
                .filter(instance -> !HostAddress.isUsable(instance.getAddress()))
                .limit(MAX_LISTED)
                .forEach(instance -> notes.add(describe(instance, target)
                        + " gets no calls from proxies: its address is neither a host name nor an IP address"));
        List<InstanceState> near = near(service, serving);
        near.stream().limit(MAX_LISTED).forEach(one -> destination.addInstances(describe(one.getInstance(), target)));
        if (near.size() > MAX_LISTED) {
            notes.add(name(name, subset) + " has " + near.size() + " instances, of which " + MAX_LISTED + " are shown");
        }
        if (near.size() < serving.size()) {
            notes.add("for " + name(name, subset) + ", only the " + near.size() + " of " + serving.size()
                    + " instances in zone " + near.get(0).getInstance().getZone() + " get calls");
        }
        return destination.build();
    }

    /**
     * Decides on a call as the instances of a target do.
     *
     * @param rules the policy of the target's service
     * @param call has the path as the route forwards it
     * @return empty if the policy has no authorization
     */
    Optional<TrafficDecision> authorize(
            TrafficTarget target, @Nullable TrafficPolicy rules, RouteExplainer.ExplainedCall call, Set<String> notes) {
        if (rules == null || !rules.hasAuthorization()) {
            return Optional.empty();
        }
        ResolvedService service = services.apply(target.getService()).service();
        List<List<Port>> ports = service == null
                ? List.of()
                : service.instances().stream()
                        .map(one -> ports(one.getInstance(), target).toList())
                        .toList();
        String identity = call.request().getFrom();
        if (target.hasTls()) {
            notes.add("callers present no certificate to " + target.getService()
                    + ", because the target has its own tls");
            identity = "";
        } else if (rules.getTls().getMode() == Encryption.ENCRYPTION_PERMISSIVE
                && !CallerRules.isEnforced(rules)
                && ports.stream().anyMatch(own -> own.stream().noneMatch(PortProtocols::isEncrypted))) {
            notes.add("callers present no certificate to " + target.getService()
                    + " until every instance has an https or grpcs port, or tls.mode is mutual");
            identity = "";
        }
        Set<String> protocols = ports.stream()
                .flatMap(own -> own.stream().limit(1))
                .map(PortProtocols::of)
                .collect(Collectors.toSet());
        return Optional.of(
                protocols.equals(Set.of("tcp"))
                        ? CallerRules.decideConnection(rules, identity)
                        : CallerRules.decide(rules, identity, call.method(), call.path()));
    }

    private TrafficPolicy policyOf(String service) {
        return service.equals(policy.getService())
                ? policy
                : resolved.followed().getOrDefault(service, TrafficPolicy.getDefaultInstance());
    }

    /** The instances in all zones that get the calls to a target of a {@link FlatRoute}; null if the caller may not read them. */
    @Nullable
    List<InstanceState> serving(TrafficTarget target) {
        VisibleService seen = services.apply(target.getService());
        if (seen.hidden()) {
            return null;
        }
        ResolvedService service = seen.service();
        return service == null
                ? List.of()
                : servingByTarget.computeIfAbsent(
                        target.toBuilder().clearWeight().clearTls().build(), one -> {
                            WorkBudget.spend(
                                    STEPS_PER_INSTANCE * service.serving().size());
                            return serving(service, one);
                        });
    }

    /** Counts the instances that any call can reach. The policy must have {@linkplain #withOnly only this target}. */
    TargetSize.Builder size(TrafficTarget written) {
        TargetSize.Builder size = TargetSize.newBuilder()
                .setService(written.getService())
                .setSubset(written.getSubset())
                .setPort(written.getPort());
        List<TrafficTarget> targets = resolved.routes().stream()
                .filter(flat -> !flat.action().hasRedirect())
                .flatMap(flat -> flat.action().getTargetsList().stream())
                .filter(target -> target.getWeight() > 0)
                .distinct()
                .toList();
        Set<InstanceKey> reached = new HashSet<>();
        for (TrafficTarget target : targets) {
            List<InstanceState> serving = serving(target);
            if (serving == null) {
                return size;
            }
            WorkBudget.spend(STEPS_PER_INSTANCE * serving.size());
            serving.forEach(one -> reached.add(InstanceKey.of(one.getInstance())));
        }
        return size.setInstances(reached.size());
    }

    /** A policy that sends all calls to one target. */
    static TrafficPolicy withOnly(TrafficPolicy policy, TrafficTarget target) {
        return policy.toBuilder()
                .clearRoutes()
                .addRoutes(
                        TrafficRoute.newBuilder().addTargets(target.toBuilder().clearWeight()))
                .build();
    }

    private List<InstanceState> serving(ResolvedService service, TrafficTarget target) {
        return LazyLists.filter(
                serving(service, target.getSubset()),
                one -> target.getPort().isEmpty()
                        || ports(one.getInstance(), target).findAny().isPresent());
    }

    private List<InstanceState> serving(ResolvedService service, String subset) {
        Optional<TrafficSubset> wanted = TrafficShares.subset(
                resolved.followed().getOrDefault(FlatRoute.subsetDefiner(subset), policy),
                FlatRoute.subsetName(subset));
        return wanted.map(service::serving).orElseGet(service::servingDefaultVersion);
    }

    private List<InstanceState> near(ResolvedService service, List<InstanceState> serving) {
        return service.policy().getNoZonePreference()
                ? serving
                : Lists.transform(
                        NearestZone.of(
                                IntStream.range(0, serving.size()).boxed().toList(),
                                i -> serving.get(i).getInstance().getZone(),
                                i -> serving.get(i).getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL,
                                zone,
                                policy.getFailoverZonesList(),
                                service.policy().getZoneMinHealthy()),
                        serving::get);
    }

    /** The ports of an instance that a target can use. */
    private static Stream<Port> ports(Instance instance, TrafficTarget target) {
        return instance.getPortsList().stream()
                .filter(port -> target.getPort().isEmpty() || port.getName().equals(target.getPort()));
    }

    private String describe(Instance instance, TrafficTarget target) {
        TrafficPolicy own = policyOf(target.getService());
        boolean encrypted = target.hasTls()
                || own.getTls().getMode() == Encryption.ENCRYPTION_MUTUAL
                || (verifiesInstances && PortProtocols.prefersTls(instance, own));
        String port = ports(instance, target)
                .min(Comparator.comparing(each -> PortProtocols.isEncrypted(each) != encrypted))
                .map(each -> ":" + each.getNumber())
                .orElse("");
        String address =
                instance.getAddress().indexOf(':') < 0 ? instance.getAddress() : "[" + instance.getAddress() + "]";
        return instance.getNode() + "/" + instance.getId() + " at " + address + port;
    }

    /** Adds notes on all targets of the policy, regardless of which calls they match. */
    void notesOfAll(Set<String> notes) {
        Set<String> explicit = IntStream.range(0, policy.getRoutesCount())
                .filter(i -> policy.getRoutes(i).getTargetsCount() > 0)
                .mapToObj(i -> RouteMatching.label(policy.getRoutes(i), i))
                .collect(Collectors.toSet());
        resolved.routes().stream()
                .filter(route -> explicit.contains(route.action().getName()))
                .flatMap(route -> route.action().getTargetsList().stream())
                .distinct()
                .forEach(target -> {
                    var _ = of(target, notes);
                });
        notes.removeIf(note -> notes.contains(note + FAIL));
    }
}
