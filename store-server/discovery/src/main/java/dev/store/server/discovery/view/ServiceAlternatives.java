package dev.store.server.discovery.view;

import dev.store.api.v1.ServiceAlternative;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SubsetFailover;
import dev.store.raft.v1.RegionSyncRecord;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.regions.FailoverTargets;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.regions.RegionView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the other places that have instances for a service: its failover targets, and its copies from other regions. */
public record ServiceAlternatives(ServiceView view, RegionView regions) {
    /** The failover targets in order of preference, and then the other regions from which the service is copied. */
    public List<ServiceAlternative> of(String namespace, String service, ServiceStanding standing) {
        ResolvedService called = standing.forCallers();
        List<String> targets = called == null ? List.of() : called.policy().getFailoverList();
        Set<String> inUse = called == null
                ? Set.of()
                : FailoverMoves.of(called.failover()).values().stream()
                        .map(SubsetFailover::getTarget)
                        .collect(Collectors.toSet());
        Stream<String> copies = view.copiedRegions(namespace).stream()
                .filter(region -> view.copies(namespace, region).containsKey(service))
                .sorted();
        return Stream.concat(targets.stream(), copies)
                .distinct()
                .map(name -> describe(namespace, service, name)
                        .setFailoverTarget(targets.contains(name))
                        .setInUse(inUse.contains(name))
                        .build())
                .toList();
    }

    private ServiceAlternative.Builder describe(String namespace, String service, String name) {
        ServiceSnapshot state = view.stored(namespace, TargetInstances.storedName(service, name));
        int healthy = (int) TargetInstances.usable(service, name, state).count();
        String problem = new FailoverTargets(regions, new ServiceViewDirectory(view))
                        .problems(
                                namespace,
                                service,
                                ServicePolicy.newBuilder().addFailover(name).build())
                        .stream()
                        .findFirst()
                        .or(() -> RegionNames.standby(name) == null
                                ? problemOfCopy(new ImportId(namespace, name))
                                : Optional.empty())
                        .orElse(healthy == 0 ? "it has no healthy instance" : "");
        return ServiceAlternative.newBuilder().setName(name).setHealthy(healthy).setProblem(problem);
    }

    private Optional<String> problemOfCopy(ImportId id) {
        RegionSyncRecord sync = regions.sync(id, ImportId.Part.SERVICES).value();
        if (sync.getProvenAtMs() == 0) {
            return Optional.of("its first copy is not complete");
        }
        if (sync.getStale()) {
            return Optional.of("its copy is stale");
        }
        return sync.getSourceEvacuated() ? Optional.of("it is evacuated") : Optional.empty();
    }
}
