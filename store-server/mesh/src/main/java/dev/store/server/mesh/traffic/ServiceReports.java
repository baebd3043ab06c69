package dev.store.server.mesh.traffic;

import dev.store.api.Limits;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.DescribeServiceRequest;
import dev.store.api.v1.DescribeServiceResponse;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ServiceCaller;
import dev.store.api.v1.ServiceCalls;
import dev.store.api.v1.TrafficSubscribersRequest;
import dev.store.api.v1.TrafficSupport;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.discovery.request.InstanceRequests;
import dev.store.server.discovery.view.ServiceAlternatives;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceStanding;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.read.Reads;
import dev.store.server.mesh.policy.TrafficPolicies;
import dev.store.server.peer.v1.ServiceClientsRequest;
import dev.store.server.peer.v1.ServiceClientsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Serves {@code Traffic.DescribeService}. */
final class ServiceReports {
    static final MethodPermission<DescribeServiceRequest> DESCRIBE =
            MethodPermission.read(AccessKind.ACCESS_KIND_SERVICES, request -> NameRange.of(request.getService()));

    private final DiscoveryModule discovery;
    private final TrafficPolicies policies;
    private final ServiceClients clients;
    private final SubscriberSurvey survey;
    private final ServerContext context;

    ServiceReports(
            DiscoveryModule discovery,
            TrafficPolicies policies,
            ServiceClients clients,
            SubscriberSurvey survey,
            ServerContext context) {
        this.survey = survey;
        this.discovery = discovery;
        this.policies = policies;
        this.clients = clients;
        this.context = context;
    }

    static RequiredPermission on(Caller caller, String service, AccessAction... anyOf) {
        return new RequiredPermission(
                List.of(anyOf), AccessKind.ACCESS_KIND_SERVICES, caller.namespace(), NameRange.of(service));
    }

    CompletableFuture<DescribeServiceResponse> describe(Caller caller, DescribeServiceRequest request) {
        String service = InstanceRequests.name("service", request.getService());
        ReadOptions read = request.hasRead() ? request.getRead() : Reads.LOCAL;
        Requests.read(read);
        return ExplainRequests.compute(
                        context.records(),
                        read,
                        caller,
                        revision -> describeCalls(caller, service)
                                .setHeader(context.headers().at(revision)))
                .thenCompose(response -> withIgnoredPolicy(caller, service, response))
                .thenCompose(response -> clients.all(ServiceClientsRequest.newBuilder()
                                .setNamespace(caller.namespace())
                                .setService(service)
                                .setAtLeastRevision(response.getHeader().getRevision())
                                .build())
                        .thenApply(found -> withClients(caller, service, found, response)));
    }

    /** The shares are those of the callers that apply the traffic policy. */
    private CompletableFuture<DescribeServiceResponse.Builder> withIgnoredPolicy(
            Caller caller, String service, DescribeServiceResponse.Builder response) {
        if (policies.policy(caller.namespace(), service) == null) {
            return CompletableFuture.completedFuture(response);
        }
        TrafficSubscribersRequest request = TrafficSubscribersRequest.newBuilder()
                .setNamespace(caller.namespace())
                .addServices(service)
                .build();
        return survey.all(request).thenApply(found -> {
            found.getGroupsList().stream()
                    .filter(group -> group.getSupport() == TrafficSupport.TRAFFIC_SUPPORT_NONE)
                    .forEach(group -> response.getCallsBuilder()
                            .addNotes("callers that ignore the traffic policy, and so the shares of its routes: "
                                    + group.getCount()));
            return response;
        });
    }

    /** A copy lists its instances as healthy even if their region is down, so the calls name the targets that are in doubt. */
    ServiceCalls calls(Caller caller, String service, CallShares shares, ServiceStanding standing) {
        ServiceCalls.Builder calls = shares.calls(discovery.regions().isEvacuated()).toBuilder();
        new ServiceAlternatives(discovery.view(), discovery.regions())
                .of(caller.namespace(), service, standing).stream()
                        .filter(target ->
                                target.getInUse() && !target.getProblem().isEmpty())
                        .forEach(target ->
                                calls.addProblems("calls go to " + target.getName() + ", but " + target.getProblem()));
        return calls.build();
    }

    ServiceRoutes routes(Caller caller, String service) {
        return new ServiceRoutes(
                caller.namespace(),
                service,
                policies,
                discovery.known().forCallers(),
                context.authorizer().permissions(caller));
    }

    private DescribeServiceResponse.Builder describeCalls(Caller caller, String service) {
        ServiceStanding standing = ServiceStanding.of(discovery.view(), caller.namespace(), service);
        ServiceRoutes routes = routes(caller, service);
        CallShares shares = new CallShares(routes, standing);
        DescribeServiceResponse.Builder response = DescribeServiceResponse.newBuilder()
                .setRegion(discovery.regions().own())
                .setCalls(calls(caller, service, shares, standing))
                .addAllAlternatives(new ServiceAlternatives(discovery.view(), discovery.regions())
                        .of(caller.namespace(), service, standing));
        ServiceSnapshot local = standing.snapshot();
        if (local != null) {
            response.setSummary(local.summary());
        }
        if (routes.isPolicyHidden()) {
            response.addOmissions("the routes are not shown, because that needs read permission on the traffic policy");
        } else {
            response.addAllTargets(routes.sizes(standing.forCallers()));
        }
        long checkBytes = 0;
        for (InstanceState state : shares.instances().toList()) {
            List<CheckState> failing = Stream.concat(
                            state.getChecksList().stream(), state.getNode().getChecksList().stream())
                    .filter(check -> check.getStatus() != HealthStatus.HEALTH_STATUS_PASSING)
                    .toList();
            checkBytes +=
                    failing.stream().mapToLong(CheckState::getSerializedSize).sum();
            response.addInstances(shares.describe(state)
                    .setSinceMs(state.getSinceMs())
                    .addAllFailingChecks(checkBytes <= Limits.SERVICE_LISTED_CHECK_BYTES ? failing : List.of()));
        }
        return checkBytes <= Limits.SERVICE_LISTED_CHECK_BYTES
                ? response
                : response.addOmissions("too many checks fail to show them all");
    }

    private DescribeServiceResponse withClients(
            Caller caller, String service, ServiceClients.Found found, DescribeServiceResponse.Builder response) {
        PermissionSet permissions = context.authorizer().permissions(caller);
        AccessKind entries = AccessKind.ACCESS_KIND_CONFIGURATION;
        ServiceClientsResponse all = found.clients();
        response.setCallerCount(all.getCallerCount());
        if (permissions.allows(on(caller, service, AccessAction.ACCESS_ACTION_WRITE, AccessAction.ACCESS_ACTION_MANAGE))
                || permissions.allows(
                        RequiredPermission.write(entries, caller.namespace(), TrafficService.entry(service)))) {
            response.addAllCallers(all.getCallersList());
            if (all.getCallersList().stream().mapToInt(ServiceCaller::getCount).sum() < all.getCallerCount()) {
                response.addOmissions("the service has too many callers to name them all");
            }
        } else if (all.getCallerCount() > 0) {
            response.addOmissions(
                    "the callers are not named, because that needs write permission on the service or its traffic policy");
        }
        all.getConfigurationList().stream()
                .filter(use -> permissions.allows(RequiredPermission.read(
                        entries,
                        caller.namespace(),
                        NameRange.of(
                                use.getKey().getGroup() + "/" + use.getKey().getName()))))
                .forEach(response::addConfiguration);
        if (response.getConfigurationCount() < all.getConfigurationCount()) {
            response.addOmissions(
                    "the versions of some entries are not shown, because that needs read permission on them");
        }
        if (all.getConfigurationTruncated()) {
            response.addOmissions(
                    "the instances have too many entries to show all their versions; see `store config receipts`");
        }
        if (!found.silentMembers().isEmpty()) {
            response.addOmissions("no response from " + String.join(", ", found.silentMembers())
                    + ": the callers and the configuration subscribers that are connected there are missing");
        }
        return response.build();
    }
}
