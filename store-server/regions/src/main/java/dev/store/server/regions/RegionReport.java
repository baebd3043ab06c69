package dev.store.server.regions;

import com.google.common.collect.Sets;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.raft.Caller;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.regions.FailoverTargets;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.peer.v1.RegionPeerGrpc;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Reports the links, the imports and the failovers. Only the leader knows the age of the copies exactly. */
final class RegionReport extends RegionPeerGrpc.RegionPeerImplBase {

    private static final int MAX_FAILOVERS = 1_000;
    private static final long LEADER_TIMEOUT_SECONDS = 2;
    private static final String HIDDEN = "(you may not read the details)";

    private final RegionContext context;
    private final ServiceDirectory services;

    RegionReport(RegionContext context, ServiceDirectory services) {
        this.context = context;
        this.services = services;
    }

    CompletableFuture<RegionStatusResponse> status(Caller caller, RegionStatusRequest request) {
        ReplicaInfo info = context.server().replica().info();
        Optional<ReplicaInfo.MemberAddress> leader = info.members().stream()
                .filter(member -> member.name().equals(info.leader()))
                .findFirst();
        CompletableFuture<RegionStatusResponse> status =
                leader.isEmpty() || context.server().replica().isLeader()
                        ? here()
                        : ClusterSurvey.adapt(RegionPeerGrpc.newFutureStub(context.server()
                                                .members()
                                                .channel(leader.get().clientEndpoint()))
                                        .withDeadlineAfter(LEADER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                        .leaderStatus(request))
                                .exceptionallyCompose(failure -> here());
        return status.thenApply(full -> visible(caller, full));
    }

    @Override
    public void leaderStatus(RegionStatusRequest request, StreamObserver<RegionStatusResponse> call) {
        UnaryResponses.respond(call, this::here);
    }

    private CompletableFuture<RegionStatusResponse> here() {
        ReadOptions local = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .build();
        return context.server()
                .records()
                .fresh(local)
                .thenCompose(revision -> context.server().reads().pool().submit(() -> {
                    RegionStatusResponse.Builder status = RegionStatusResponse.newBuilder()
                            .setHeader(context.server().headers().at(revision))
                            .setRegion(context.regions().own())
                            .setEvacuated(context.regions().isEvacuated())
                            .addAllImports(imports());
                    context.regions().links().values().forEach(link -> status.addLinks(link.value()));
                    addFailovers(status);
                    return status.build();
                }));
    }

    private List<RegionImport> imports() {
        List<RegionImport> imports = new ArrayList<>();
        context.regions().imports().forEach((id, settings) -> {
            RegionSelection selection = settings.value().getSelection();
            RegionImport.Builder one = RegionImport.newBuilder()
                    .setNamespace(id.namespace())
                    .setRegion(id.region())
                    .setSelection(selection);
            if (ImportId.Part.SERVICES.isIn(selection)) {
                one.setServices(status(id, ImportId.Part.SERVICES));
            }
            if (ImportId.Part.CONFIGURATION.isIn(selection)) {
                one.setConfiguration(status(id, ImportId.Part.CONFIGURATION));
            }
            imports.add(one.build());
        });
        return imports;
    }

    private CopyStatus status(ImportId id, ImportId.Part part) {
        CopyStatus status = context.progress().status(id, part);
        if (!context.regions().links().containsKey(id.region())) {
            return status.toBuilder()
                    .setState(CopyStatus.State.STATE_STALE)
                    .setError("there is no link to " + id.region())
                    .build();
        }
        return context.server().replica().isLeader() || status.getState() == CopyStatus.State.STATE_PAUSED
                ? status
                : status.toBuilder()
                        .setError("this cluster's leader does not respond")
                        .build();
    }

    private void addFailovers(RegionStatusResponse.Builder status) {
        FailoverTargets targets = new FailoverTargets(context.regions(), services);
        List<FailoverStatus> all = new ArrayList<>();
        for (String namespace : new TreeSet<>(services.namespaces())) {
            withFailover(namespace).forEach(service -> {
                FailoverStatus.Builder one = FailoverStatus.newBuilder()
                        .setNamespace(namespace)
                        .setService(service.name())
                        .addAllTargets(service.policy().getFailoverList())
                        .addAllProblems(targets.problems(namespace, service.name(), service.policy()));
                ResolvedService called =
                        Objects.requireNonNullElse(services.forCallers().service(namespace, service.name()), service);
                if (called.failsOver()) {
                    one.setActive(called.failover());
                }
                one.setNotEvacuated(status.getEvacuated()
                        && !called.failover().getEvacuation()
                        && !service.serving().isEmpty());
                all.add(one.build());
            });
            if (status.getEvacuated()) {
                status.setWithoutFailover(status.getWithoutFailover()
                        + Sets.difference(services.populated(namespace), services.withFailover(namespace))
                                .size());
            }
        }
        all.sort(Comparator.comparing((FailoverStatus one) -> one.getProblemsCount() == 0 && !one.getNotEvacuated())
                .thenComparing(one -> !one.hasActive()));
        status.addAllFailovers(all.subList(0, Math.min(MAX_FAILOVERS, all.size())));
    }

    private Stream<ResolvedService> withFailover(String namespace) {
        return services.withFailover(namespace).stream()
                .flatMap(name -> Stream.ofNullable(services.service(namespace, name)));
    }

    /** The reason for which a group is held can name and quote its entries, and those of other groups that use them. */
    private RegionStatusResponse visible(Caller caller, RegionStatusResponse full) {
        PermissionSet permissions = context.server().authorizer().permissions(caller);
        RegionStatusResponse.Builder status = full.toBuilder();
        for (RegionImport.Builder one : status.getImportsBuilderList()) {
            if (one.hasConfiguration()
                    && !permissions.allows(RequiredPermission.read(
                            AccessKind.ACCESS_KIND_CONFIGURATION, one.getNamespace(), RegionNames.range("*")))) {
                CopyStatus.Builder copy = one.getConfigurationBuilder();
                List<String> kept = copy.getKeptCount() == 0 ? List.of() : List.of(HIDDEN);
                copy.setError(copy.getError().isEmpty() ? "" : HIDDEN)
                        .clearKept()
                        .addAllKept(kept);
            }
        }
        status.getFailoversBuilderList().stream()
                .filter(one -> !permissions.allows(RequiredPermission.read(
                        AccessKind.ACCESS_KIND_SERVICES, one.getNamespace(), RegionNames.range(one.getService()))))
                .forEach(RegionReport::hideNames);
        return status.build();
    }

    /** The service stays in the list, so that an evacuation that has not moved it does not look complete. */
    private static void hideNames(FailoverStatus.Builder one) {
        UnaryOperator<String> shown = target -> RegionNames.standby(target) == null ? target : "a standby";
        List<String> targets = one.getTargetsList().stream().map(shown).toList();
        List<String> problems = one.getProblemsCount() == 0 ? List.of() : List.of(HIDDEN);
        one.setService("(hidden)")
                .clearTargets()
                .addAllTargets(targets)
                .clearProblems()
                .addAllProblems(problems);
        if (one.hasActive()) {
            one.getActiveBuilder().setTarget(shown.apply(one.getActive().getTarget()));
        }
    }

    boolean isUsed() {
        return !context.regions().links().isEmpty()
                || context.regions().isEvacuated()
                || services.namespaces().stream()
                        .anyMatch(namespace -> !services.withFailover(namespace).isEmpty());
    }

    /** One line for each region with a stale copy. Any caller with a permission sees them, so they name no data. */
    List<String> problems() {
        if (!context.server().replica().isLeader()) {
            return List.of();
        }
        return imports().stream()
                .filter(one -> Stream.of(one.getServices(), one.getConfiguration())
                        .anyMatch(copy -> copy.getState() == CopyStatus.State.STATE_STALE))
                .map(one -> "the copy from region " + one.getRegion() + " is stale; see \"store region status\"")
                .distinct()
                .toList();
    }

    void measure(MetricsCollector metrics) {
        long failovers = services.namespaces().stream()
                .flatMap(this::withFailover)
                .filter(ResolvedService::failsOver)
                .count();
        metrics.gauge(
                        "store_services_failing_over",
                        "Number of services whose callers are sent to another region or a standby.",
                        failovers)
                .gauge(
                        "store_region_evacuated",
                        "Whether this region is evacuated.",
                        context.regions().isEvacuated());
        if (context.server().replica().isLeader()) {
            List<RegionImport> imports = imports();
            forEachPart(
                    imports,
                    (copy, labels) -> metrics.gauge(
                            "store_region_copy_stale",
                            "Whether the source has not confirmed a copy for 30 s. Only the leader reports it.",
                            copy.getState() == CopyStatus.State.STATE_STALE,
                            labels));
            forEachPart(imports, (copy, labels) -> {
                if (copy.hasAgeMs()) {
                    metrics.gauge(
                            "store_region_copy_age_seconds",
                            "Time since a copy was last proven to be current. Only the leader reports it.",
                            copy.getAgeMs() / 1_000.0,
                            labels);
                }
            });
        }
    }

    private static void forEachPart(List<RegionImport> imports, BiConsumer<CopyStatus, String[]> action) {
        for (RegionImport one : imports) {
            for (ImportId.Part part : ImportId.Part.values()) {
                if (part.isIn(one.getSelection())) {
                    action.accept(
                            part == ImportId.Part.SERVICES ? one.getServices() : one.getConfiguration(), new String[] {
                                "source", one.getRegion(), "store_namespace", one.getNamespace(), "part", part.label()
                            });
                }
            }
        }
    }
}
