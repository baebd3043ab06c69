package dev.store.server.mesh.traffic;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigInUse;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ServiceCaller;
import dev.store.api.v1.TrafficSupport;
import dev.store.raft.ReplicaInfo;
import dev.store.server.configuration.delivery.InstanceVersions;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.kernel.subscription.SubscribedClients;
import dev.store.server.peer.v1.ServiceClientsRequest;
import dev.store.server.peer.v1.ServiceClientsResponse;
import dev.store.server.peer.v1.TrafficPeerGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks all members which clients call a service, and which configuration its instances run. */
final class ServiceClients {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Comparator<ServiceCaller> BY_IDENTITY = Comparator.comparing(
                    ServiceCaller::getIdentity, SubscriberSurvey.ORDER)
            .thenComparing(ServiceCaller::getXdsClient);

    private static final Comparator<ConfigInUse> BY_STATUS = Comparator.comparing(
                    (ConfigInUse use) -> use.getKey().getGroup())
            .thenComparing(use -> use.getKey().getName())
            .thenComparingLong(ConfigInUse::getRunningVersion)
            .thenComparingLong(ConfigInUse::getMeantVersion)
            .thenComparing(ConfigInUse::getFailure);

    /** The clients of the members that have responded, and the names of the others. */
    record Found(ServiceClientsResponse clients, List<String> silentMembers) {}

    private final List<CallerSource> sources;
    private final InstanceVersions versions;
    private final ServerContext context;

    ServiceClients(List<CallerSource> sources, InstanceVersions versions, ServerContext context) {
        this.sources = sources;
        this.versions = versions;
        this.context = context;
    }

    /** The clients of the multiplexed subscription stream, which all client libraries use. */
    static CallerSource subscribers(SubscribedClients clients) {
        return (namespace, service, found) -> clients.forEach(client -> {
            var instances = new SubscribedClients.Interest(namespace, service, TrafficSupport.TRAFFIC_SUPPORT_NONE);
            if (client.interests().anyMatch(instances::equals)) {
                found.accept(ServiceCaller.newBuilder().setIdentity(client.identity()));
            }
        });
    }

    CompletableFuture<Found> all(ServiceClientsRequest request) {
        ReplicaInfo cluster = context.replica().info();
        return ClusterSurvey.all(
                        cluster,
                        member -> member.name().equals(cluster.name())
                                ? local(request)
                                : ClusterSurvey.adapt(TrafficPeerGrpc.newFutureStub(
                                                context.members().channel(member.clientEndpoint()))
                                        .withDeadlineAfter(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                                        .localServiceClients(request)))
                .thenApplyAsync(ServiceClients::merge, context.threads().watches());
    }

    private static Found merge(List<ClusterSurvey.Result<ServiceClientsResponse>> results) {
        ServiceClientsResponse.Builder all = ServiceClientsResponse.newBuilder();
        List<String> silent = new ArrayList<>();
        for (ClusterSurvey.Result<ServiceClientsResponse> result : results) {
            ServiceClientsResponse reported = result.response();
            if (reported == null) {
                silent.add(result.member().name());
            } else {
                int count = all.getCallerCount() + reported.getCallerCount();
                all.mergeFrom(reported).setCallerCount(count);
            }
        }
        return new Found(grouped(all), silent);
    }

    /** Visits every subscription of this member, so it does not run on a network thread. */
    CompletableFuture<ServiceClientsResponse> local(ServiceClientsRequest request) {
        ReadOptions reached = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(request.getAtLeastRevision())
                .build();
        return context.records()
                .fresh(reached)
                .thenApplyAsync(
                        _ -> collect(request.getNamespace(), request.getService()),
                        context.threads().watches());
    }

    private ServiceClientsResponse collect(String namespace, String service) {
        ServiceClientsResponse.Builder found = ServiceClientsResponse.newBuilder();
        sources.forEach(source -> source.forEach(namespace, service, caller -> found.addCallers(caller.setCount(1))));
        long bytes = 0;
        for (var uses = versions.of(namespace, service).iterator();
                uses.hasNext() && bytes <= Limits.SERVICE_LISTED_VERSION_BYTES; ) {
            ConfigInUse use = uses.next();
            bytes += use.getSerializedSize();
            found.addConfiguration(use);
        }
        return grouped(found.setCallerCount(found.getCallersCount())
                .setConfigurationTruncated(bytes > Limits.SERVICE_LISTED_VERSION_BYTES));
    }

    /** Merges equal callers, and the instances with the same status for an entry. */
    private static ServiceClientsResponse grouped(ServiceClientsResponse.Builder clients) {
        Map<ServiceCaller, Integer> callers = new TreeMap<>(BY_IDENTITY);
        clients.getCallersList().forEach(caller -> callers.merge(caller, caller.getCount(), Integer::sum));
        Map<ConfigInUse, Set<String>> uses = new TreeMap<>(BY_STATUS);
        clients.getConfigurationList()
                .forEach(use -> uses.computeIfAbsent(use, _ -> new TreeSet<>()).addAll(use.getInstancesList()));
        clients.clearCallers().clearConfiguration();
        callers.entrySet().stream()
                .limit(Limits.SERVICE_LISTED_CALLERS)
                .forEach(
                        caller -> clients.addCallers(caller.getKey().toBuilder().setCount(caller.getValue())));
        uses.forEach((use, instances) ->
                clients.addConfiguration(use.toBuilder().clearInstances().addAllInstances(instances)));
        return clients.build();
    }
}
