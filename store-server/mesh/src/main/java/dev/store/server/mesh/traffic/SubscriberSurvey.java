package dev.store.server.mesh.traffic;

import dev.store.api.Limits;
import dev.store.api.v1.TrafficSubscriber;
import dev.store.api.v1.TrafficSubscriberGroup;
import dev.store.api.v1.TrafficSubscribersRequest;
import dev.store.api.v1.TrafficSubscribersResponse;
import dev.store.api.v1.TrafficSupport;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.kernel.subscription.SubscribedClients;
import dev.store.server.kernel.subscription.SubscribedClients.Interest;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.policy.TrafficPolicies;
import dev.store.server.peer.v1.TrafficPeerGrpc;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Asks all members which clients subscribe to services, and how much of a traffic policy each of them applies. */
final class SubscriberSurvey {
    /** Short, because a command that has already published waits for the result. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    static final Comparator<TrafficSubscriber> ORDER = Comparator.comparing(TrafficSubscriber::getPrincipal)
            .thenComparing(TrafficSubscriber::getAddress)
            .thenComparing(TrafficSubscriber::getUserAgent);

    private final SubscribedClients clients;
    private final TrafficPolicies policies;
    private final ServerContext context;

    SubscriberSurvey(SubscribedClients clients, TrafficPolicies policies, ServerContext context) {
        this.clients = clients;
        this.policies = policies;
        this.context = context;
    }

    CompletableFuture<TrafficSubscribersResponse.Builder> all(TrafficSubscribersRequest request) {
        var cluster = context.replica().info();
        return ClusterSurvey.all(
                        cluster,
                        member -> member.name().equals(cluster.name())
                                ? local(request)
                                : ClusterSurvey.adapt(TrafficPeerGrpc.newFutureStub(
                                                context.members().channel(member.clientEndpoint()))
                                        .withDeadlineAfter(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                                        .localSubscribers(request)))
                .thenApply(results -> {
                    TrafficSubscribersResponse.Builder response = TrafficSubscribersResponse.newBuilder();
                    Groups groups = new Groups();
                    for (ClusterSurvey.Result<TrafficSubscribersResponse> result : results) {
                        TrafficSubscribersResponse reported = result.response();
                        if (reported == null) {
                            response.addSilentMembers(result.member().name());
                        } else {
                            reported.getGroupsList().forEach(groups::add);
                        }
                    }
                    return response.addAllGroups(groups.list());
                });
    }

    /** Visits every subscription of this member, so it does not run on a network thread. */
    CompletableFuture<TrafficSubscribersResponse> local(TrafficSubscribersRequest request) {
        return CompletableFuture.supplyAsync(
                () -> collect(request), context.threads().watches());
    }

    private TrafficSubscribersResponse collect(TrafficSubscribersRequest request) {
        String namespace = request.getNamespace();
        Set<String> services = Set.copyOf(request.getServicesList());
        Map<String, Set<String>> reached = new HashMap<>();
        Groups groups = new Groups();
        clients.forEach(client -> {
            List<Interest> interests = client.interests()
                    .filter(interest -> interest.namespace().equals(namespace))
                    .toList();
            interests.stream()
                    .filter(interest -> !isPolicy(interest) && services.contains(interest.service()))
                    .map(Interest::service)
                    .distinct()
                    .forEach(service -> groups.add(TrafficSubscriberGroup.newBuilder()
                            .setService(service)
                            .setSupport(support(service, interests, reached))
                            .setCount(1)
                            .addSubscribers(client.identity())
                            .build()));
        });
        return TrafficSubscribersResponse.newBuilder()
                .addAllGroups(groups.list())
                .build();
    }

    private static boolean isPolicy(Interest interest) {
        return interest.support() != TrafficSupport.TRAFFIC_SUPPORT_NONE;
    }

    /**
     * A client also applies a policy if it subscribes to another one that routes to this service.
     *
     * @param reached caches {@link #reachedFrom}
     */
    private TrafficSupport support(String service, List<Interest> interests, Map<String, Set<String>> reached) {
        return interests.stream()
                .filter(SubscriberSurvey::isPolicy)
                .filter(policy -> policy.service().isEmpty()
                        || reached.computeIfAbsent(policy.service(), from -> reachedFrom(policy.namespace(), from))
                                .contains(service))
                .map(Interest::support)
                .findFirst()
                .orElse(TrafficSupport.TRAFFIC_SUPPORT_NONE);
    }

    /** A service, and all services that its routes can lead to. */
    private Set<String> reachedFrom(String namespace, String service) {
        return ResolvedPolicy.reach(
                service,
                name -> Stream.ofNullable(policies.policy(namespace, name))
                        .flatMap(version -> version.getPolicy().getRoutesList().stream())
                        .flatMap(route -> route.getTargetsList().stream())
                        .map(target -> target.getService().isEmpty() ? name : target.getService()));
    }

    /** Adds up groups, and keeps the first names of each. */
    private static final class Groups {
        private final Map<TrafficSubscriberGroup, TrafficSubscriberGroup> groups =
                new TreeMap<>(Comparator.comparing(TrafficSubscriberGroup::getService)
                        .thenComparingInt(TrafficSubscriberGroup::getSupportValue));

        void add(TrafficSubscriberGroup group) {
            groups.merge(
                    group,
                    group,
                    (first, second) -> first.toBuilder()
                            .setCount(first.getCount() + second.getCount())
                            .clearSubscribers()
                            .addAllSubscribers(Stream.concat(
                                            first.getSubscribersList().stream(), second.getSubscribersList().stream())
                                    .sorted(ORDER)
                                    .limit(Limits.TRAFFIC_NAMED_SUBSCRIBERS)
                                    .toList())
                            .build());
        }

        List<TrafficSubscriberGroup> list() {
            return List.copyOf(groups.values());
        }
    }
}
