package dev.store.server.regions;

import com.google.common.collect.Sets;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.CopyingRegion;
import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.HomeProblem;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.ServiceSummary;
import dev.store.raft.Caller;
import dev.store.raft.ReplicaInfo;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.regions.FailoverTargets;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.view.EvacuationForecast;
import dev.store.server.discovery.view.FailoverRoute;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.discovery.view.ServiceViewDirectory;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.kernel.read.Reads;
import dev.store.server.peer.v1.NoteCopiesResponse;
import dev.store.server.peer.v1.RegionPeerGrpc;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Reports the links, the imports and the failovers. Only the leader knows the age of the copies exactly. */
final class RegionReport extends RegionPeerGrpc.RegionPeerImplBase {

    private static final int MAX_FAILOVERS = 1_000;
    private static final int MAX_NAMES = 100;
    private static final long LEADER_TIMEOUT_SECONDS = 2;

    private final RegionContext context;
    private final ServiceView view;
    private final ServiceDirectory services;
    private final CopyingRegions copying;
    private final Imports imports;

    RegionReport(RegionContext context, ServiceView view, CopyingRegions copying, Imports imports) {
        this.context = context;
        this.view = view;
        this.services = new ServiceViewDirectory(view);
        this.copying = copying;
        this.imports = imports;
    }

    CompletableFuture<RegionStatusResponse> status(Caller caller, RegionStatusRequest request) {
        ReplicaInfo info = context.server().replica().info();
        Optional<ReplicaInfo.MemberAddress> leader = info.members().stream()
                .filter(member -> member.name().equals(info.leader()))
                .findFirst();
        // A dry run needs only replicated state, and an older leader would ignore it.
        CompletableFuture<RegionStatusResponse> status = request.hasIfEvacuated()
                        || leader.isEmpty()
                        || context.server().replica().isLeader()
                ? here(request)
                : ClusterSurvey.adapt(RegionPeerGrpc.newFutureStub(context.server()
                                        .members()
                                        .channel(leader.get().clientEndpoint()))
                                .withDeadlineAfter(LEADER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .leaderStatus(request))
                        .exceptionallyCompose(failure -> here(request));
        return status.thenCompose(full -> {
            VisibleStatus visible =
                    new VisibleStatus(context.server().authorizer().permissions(caller));
            if (visible.seesCluster()) {
                return CompletableFuture.completedFuture(visible.withoutDetails(full));
            }
            // The leader's list of failovers is cut off, and its count covers all teams.
            return context.server().reads().pool().submit(() -> {
                RegionStatusResponse.Builder own = visible.ownPart(full);
                addFailovers(own, visible::readsService);
                return visible.withoutDetails(own.build());
            });
        });
    }

    @Override
    public void leaderStatus(RegionStatusRequest request, StreamObserver<RegionStatusResponse> call) {
        UnaryResponses.respond(call, () -> here(request));
    }

    @Override
    public void noteCopies(CopyingRegion report, StreamObserver<NoteCopiesResponse> call) {
        copying.note(report);
        UnaryResponses.respond(call, () -> CompletableFuture.completedFuture(NoteCopiesResponse.getDefaultInstance()));
    }

    private List<HomeProblem> homeProblems() {
        return new HomeProblems(context.regions(), imports.exchangeFailures()).all();
    }

    private CompletableFuture<RegionStatusResponse> here(RegionStatusRequest request) {
        return context.server()
                .records()
                .fresh(Reads.LOCAL)
                .thenCompose(revision -> context.server().reads().pool().submit(() -> {
                    RegionStatusResponse.Builder status = RegionStatusResponse.newBuilder()
                            .setHeader(context.server().headers().at(revision))
                            .setRegion(context.regions().own())
                            .setEvacuated(
                                    request.hasIfEvacuated()
                                            ? request.getIfEvacuated()
                                            : context.regions().isEvacuated())
                            .addAllImports(context.imports())
                            .addAllCopyingRegions(copying.all())
                            .addAllHomeProblems(homeProblems());
                    context.regions().links().values().forEach(link -> status.addLinks(link.value()));
                    addFailovers(status, (_, _) -> true);
                    return status.build();
                }));
    }

    private void addFailovers(RegionStatusResponse.Builder status, BiPredicate<String, String> listed) {
        FailoverTargets targets = new FailoverTargets(context.regions(), services);
        List<FailoverStatus> all = new ArrayList<>();
        for (String namespace : new TreeSet<>(services.namespaces())) {
            for (FailoverRoute route :
                    status.getEvacuated() == context.regions().isEvacuated()
                            ? view.routes(namespace)
                            : EvacuationForecast.routes(view, namespace, status.getEvacuated())) {
                ServiceSummary service = route.local();
                if (!listed.test(namespace, service.getService())) {
                    continue;
                }
                FailoverStatus.Builder one = FailoverStatus.newBuilder()
                        .setNamespace(namespace)
                        .setService(service.getService())
                        .addAllTargets(service.getPolicy().getFailoverList())
                        .addAllProblems(targets.problems(namespace, service.getService(), service.getPolicy()))
                        .addAllUnservedSubsets(route.unserved())
                        .setNotEvacuated(status.getEvacuated() && route.staysHere());
                if (route.failsOver()) {
                    one.setActive(route.current().toBuilder().setReason(route.reason()));
                }
                all.add(one.build());
            }
            if (status.getEvacuated()) {
                for (String service : new TreeSet<>(withoutFailover(namespace))) {
                    if (listed.test(namespace, service)) {
                        status.setWithoutFailover(status.getWithoutFailover() + 1);
                        if (status.getWithoutFailoverNamesCount() < MAX_NAMES) {
                            status.addWithoutFailoverNames(namespace + "/" + service);
                        }
                    }
                }
            }
        }
        all.sort(Comparator.comparing((FailoverStatus one) ->
                        one.getProblemsCount() + one.getUnservedSubsetsCount() == 0 && !one.getNotEvacuated())
                .thenComparing(one -> !one.hasActive())
                .thenComparing(FailoverStatus::getNamespace)
                .thenComparing(FailoverStatus::getService));
        status.addAllFailovers(all.subList(0, Math.min(MAX_FAILOVERS, all.size())));
    }

    private Set<String> withoutFailover(String namespace) {
        return Sets.difference(services.populated(namespace), services.withFailover(namespace));
    }

    private Stream<FailoverRoute> routes() {
        return view.namespaces().stream().flatMap(namespace -> view.routes(namespace).stream());
    }

    boolean isUsed() {
        return !context.regions().links().isEmpty()
                || !context.regions().moved().isEmpty()
                || !copying.all().isEmpty()
                || context.regions().isEvacuated()
                || services.namespaces().stream()
                        .anyMatch(namespace -> !services.withFailover(namespace).isEmpty());
    }

    /** One line for each kind of problem. Any caller with a permission sees them, so they name no data. */
    List<String> problems() {
        if (!context.server().replica().isLeader()) {
            return List.of();
        }
        Set<String> problems = new LinkedHashSet<>();
        context.imports().stream()
                .filter(one -> Stream.of(one.getServices(), one.getConfiguration())
                        .anyMatch(copy -> copy.getState() == CopyStatus.State.STATE_STALE))
                .forEach(one -> problems.add("the copy from region " + one.getRegion() + " is stale"));
        homeProblems()
                .forEach(one -> problems.add(
                        one.getGroup().isEmpty()
                                ? one.getText()
                                : "the home of a group has moved, and the regions are not reconciled"));
        if (routes().anyMatch(route -> !route.unserved().isEmpty())) {
            problems.add("a subset that gets calls has no healthy instance here or in a failover target");
        }
        if (context.regions().isEvacuated()
                && (routes().anyMatch(FailoverRoute::staysHere)
                        || services.namespaces().stream()
                                .anyMatch(
                                        namespace -> !withoutFailover(namespace).isEmpty()))) {
            problems.add("this region is evacuated, but some services still get calls here");
        }
        return problems.stream()
                .map(problem -> problem + "; see \"store region status\"")
                .toList();
    }

    void measure(MetricsCollector metrics) {
        long failovers = routes().filter(FailoverRoute::failsOver).count();
        metrics.gauge(
                        "store_services_failing_over",
                        "Number of services whose callers are sent to another region or a standby.",
                        failovers)
                .gauge(
                        "store_region_evacuated",
                        "Whether this region is evacuated.",
                        context.regions().isEvacuated());
        if (context.server().replica().isLeader()) {
            List<RegionImport> all = context.imports();
            forEachPart(
                    all,
                    (copy, labels) -> metrics.gauge(
                            "store_region_copy_stale",
                            "Whether the source has not confirmed a copy for 30 s. Only the leader reports it.",
                            copy.getState() == CopyStatus.State.STATE_STALE,
                            labels));
            forEachPart(all, (copy, labels) -> {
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
