package dev.store.server.mesh.traffic;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ChangeServiceRequest;
import dev.store.api.v1.ChangeServiceResponse;
import dev.store.raft.Caller;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.discovery.registry.OperatorChanges;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.records.OptimisticRetry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves {@code Traffic.ChangeService}. Its dry run describes the calls before and after the change, as {@link ServiceReports} does. */
final class ServiceChanges {
    static final MethodPermission<ChangeServiceRequest> CHANGE =
            MethodPermission.writes((permissions, caller, request) -> {
                boolean deletes = request.getAction() == ChangeServiceRequest.Action.ACTION_DELETE;
                permissions.require(ServiceReports.on(
                        caller,
                        request.getService(),
                        deletes ? AccessAction.ACCESS_ACTION_MANAGE : AccessAction.ACCESS_ACTION_WRITE));
                permissions.require(ServiceReports.on(caller, request.getService(), AccessAction.ACCESS_ACTION_READ));
            });

    private static final int TRIES = 5;

    private final DiscoveryModule discovery;
    private final ServiceReports reports;
    private final ServerContext context;

    ServiceChanges(DiscoveryModule discovery, ServiceReports reports, ServerContext context) {
        this.discovery = discovery;
        this.reports = reports;
        this.context = context;
    }

    CompletableFuture<ChangeServiceResponse> change(Caller caller, ChangeServiceRequest request) {
        if (request.getDryRun() != request.getIfEffect().isEmpty()) {
            throw ExplainRequests.invalid(
                    "if_effect", request.getIfEffect(), "either the effect of a dry run, or dry_run");
        }
        return OptimisticRetry.run(TRIES, _ -> attempt(caller, request), () -> changed(request));
    }

    private record Preview(OperatorChanges.Plan plan, ChangeServiceResponse.Builder response) {}

    /** Completes with empty if the service has changed between the preview and the write. */
    private CompletableFuture<Optional<ChangeServiceResponse>> attempt(Caller caller, ChangeServiceRequest request) {
        return ExplainRequests.compute(context.records(), caller, revision -> preview(caller, request, revision))
                .thenCompose(preview -> {
                    if (request.getDryRun()) {
                        return CompletableFuture.completedFuture(
                                Optional.of(preview.response().build()));
                    }
                    if (!preview.response().getEffect().equals(request.getIfEffect())) {
                        throw changed(request);
                    }
                    return discovery
                            .operatorChanges()
                            .commit(caller, preview.plan())
                            .thenApply(written -> written.map(revision -> preview.response()
                                    .setHeader(context.headers().at(revision))
                                    .build()));
                });
    }

    private Preview preview(Caller caller, ChangeServiceRequest request, long revision) {
        OperatorChanges.Plan plan =
                discovery.operatorChanges().plan(caller, request, revision, System.currentTimeMillis());
        ServiceRoutes routes = reports.routes(caller, plan.service());
        CallShares before = new CallShares(routes, plan.before());
        CallShares after = new CallShares(routes, plan.after());

        ChangeServiceResponse.Builder response = ChangeServiceResponse.newBuilder()
                .setBefore(reports.calls(caller, plan.service(), before, plan.before()))
                .setAfter(reports.calls(caller, plan.service(), after, plan.after()));
        Hasher effect = Hashing.sha256().newHasher().putInt(request.getActionValue());
        LiveInstance instance = plan.instance();
        ServiceSnapshot deleted = instance == null ? plan.before().snapshot() : null;
        if (deleted != null) {
            effect.putBytes(deleted.policy().toByteArray());
        }
        if (instance != null) {
            // An instance that was registered again under the same name is another one.
            effect.putLong(instance.createRevision());
            response.setInstanceBefore(before.describe(instance.state()));
            ServiceSnapshot next = plan.after().snapshot();
            LiveInstance changed = next == null ? null : next.find(instance.key());
            if (changed != null) {
                response.setInstanceAfter(after.describe(changed.state()));
            }
        }
        response.setEffect(
                effect.putBytes(response.build().toByteArray()).hash().toString());
        return new Preview(plan, response.setHeader(context.headers().at(revision)));
    }

    private static StoreException changed(ChangeServiceRequest request) {
        return new StoreException(
                ErrorCode.VERSION_CONFLICT,
                "service " + request.getService()
                        + " has changed since the dry run, so nothing was done; repeat the dry run");
    }
}
