package dev.store.server.regions;

import com.google.protobuf.Message;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.RegionDescribeRequest;
import dev.store.api.v1.RegionDetachRequest;
import dev.store.api.v1.RegionExportRequest;
import dev.store.api.v1.RegionImportRequest;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionsGrpc;
import dev.store.raft.Caller;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.ConfigModule;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.regions.configuration.CopiedConfiguration;
import dev.store.server.regions.copy.CopiedData;
import dev.store.server.regions.services.CopiedServices;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The server module for links between regions, which serves {@code store.v1.Regions}. */
public final class RegionsModule implements ServerModule {

    private static final Duration CREDENTIAL_CHECK_INTERVAL = Duration.ofSeconds(5);

    private final RegionView regions;

    private final DiscoveryModule discovery;
    private final ConfigModule configuration;

    // An operator's call waits for another region, and an export must not wait for it.
    private final ReadPool operators = new ReadPool(4, 32);
    private final ReadPool exporters = new ReadPool(2, 4_096);

    private @Nullable Imports imports;
    private volatile @Nullable RegionReport report;

    private @Nullable CredentialCheck credentials;
    private volatile List<String> setUpProblems = List.of();

    public RegionsModule(DiscoveryModule discovery, ConfigModule configuration) {
        this.regions = discovery.regions();
        this.discovery = discovery;
        this.configuration = configuration;
    }

    @Override
    public void open(ServerContext server, Ports ports) {
        Map<ImportId.Part, CopiedData> parts = Map.of(
                ImportId.Part.SERVICES,
                new CopiedServices(discovery.view(), regions),
                ImportId.Part.CONFIGURATION,
                new CopiedConfiguration(configuration.context(), server, regions));
        RegionContext context = new RegionContext(server, regions, discovery.progress(), parts);
        SourceClients sources = new SourceClients(server.settings().cluster().linkCredentials());
        CopyingRegions copying = new CopyingRegions();
        imports = new Imports(context, sources);
        RegionReport opened = new RegionReport(context, discovery.view(), copying, imports);
        report = opened;
        server.threads().every(Imports.INTERVAL, "imports", imports::tick);
        CredentialCheck check = new CredentialCheck(sources, regions);
        credentials = check;
        server.threads().every(CREDENTIAL_CHECK_INTERVAL, "link credentials", () -> {
            if (!regions.links().isEmpty() || !setUpProblems.isEmpty() || check.hasProbes()) {
                var _ = operators.submit(() -> setUpProblems = checkSetUp(check));
            }
        });
        server.statusReporter().reportRegions(opened::isUsed);
        ports.grpc().addInternal(opened);
        ports.grpc().add(bind(context, sources, opened, new RegionExchanges(context, copying)));
    }

    private ServerServiceDefinition bind(
            RegionContext context, SourceClients sources, RegionReport status, RegionExchanges exchanges) {
        ImportChanges changes = new ImportChanges(context, sources);
        LinkChanges links = new LinkChanges(context, sources, changes);
        Exports exports = new Exports(context, exporters);
        MethodPermission<Message> manage =
                MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE);
        return new ServiceMethods(RegionsGrpc.getServiceDescriptor(), Caller.STORE, WorkClass.ADMINISTRATION)
                .unary(RegionsGrpc.getStatusMethod(), VisibleStatus.PERMISSION, status::status)
                .unary(RegionsGrpc.getSetLinkMethod(), manage, blocking(links::set))
                .unary(RegionsGrpc.getRemoveLinkMethod(), manage, blocking(links::remove))
                .unary(RegionsGrpc.getEvacuateMethod(), manage, blocking(links::evacuate))
                .unary(RegionsGrpc.getImportMethod(), manage(RegionImportRequest::getSelection), blocking(changes::add))
                .unary(
                        RegionsGrpc.getDetachMethod(),
                        manage(RegionDetachRequest::getSelection),
                        blocking(changes::detach))
                .unary(RegionsGrpc.getPauseMethod(), manage, blocking(changes::pause))
                .unary(
                        RegionsGrpc.getDescribeMethod(),
                        Exports.permission(RegionDescribeRequest::getSelection),
                        exports::describe)
                .as(WorkClass.CHANGE)
                .unary(RegionsGrpc.getExchangeMethod(), RegionExchanges.PERMISSION, exchanges::respond)
                .as(WorkClass.CHANGE)
                .pipelined(
                        RegionsGrpc.getExportMethod(),
                        Exports.permission(RegionExportRequest::getSelection),
                        1,
                        exports::open)
                .as(WorkClass.SUBSCRIPTION)
                .bound();
    }

    private static <Q> MethodPermission<Q> manage(Function<Q, RegionSelection> selection) {
        return MethodPermission.<Q>writes((permissions, caller, request) -> {
                    permissions.require(
                            RequiredPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE));
                    Selections.permissions(
                                    AccessAction.ACCESS_ACTION_MANAGE, caller.namespace(), selection.apply(request))
                            .forEach(permissions::require);
                })
                .asAdminAction();
    }

    private <Q, A> ServiceMethods.UnaryHandler<Q, A> blocking(BiFunction<Caller, Q, A> handler) {
        return (caller, request) -> operators.submit(() -> handler.apply(caller, request));
    }

    private List<String> checkSetUp(CredentialCheck check) {
        List<String> problems = new ArrayList<>(check.run());
        if (regions.own().isEmpty() && !regions.links().isEmpty()) {
            problems.add("the cluster has links to other regions, but cluster.region is not set");
        }
        return problems;
    }

    @Override
    public void measure(MetricsCollector metrics) {
        if (report != null) {
            report.measure(metrics);
        }
    }

    @Override
    public List<String> problems() {
        RegionReport opened = report;
        return opened == null
                ? List.of()
                : Stream.concat(setUpProblems.stream(), opened.problems().stream())
                        .toList();
    }

    @Override
    public void stop() {
        if (imports != null) {
            imports.close();
        }
        if (credentials != null) {
            credentials.close();
        }
    }

    @Override
    public void close() {
        stop();
        operators.close();
        exporters.close();
    }
}
