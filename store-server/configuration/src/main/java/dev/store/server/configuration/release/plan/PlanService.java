package dev.store.server.configuration.release.plan;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.raft.Caller;
import dev.store.raft.HeapScale;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.kernel.quota.Quotas;
import dev.store.server.kernel.read.BulkReads;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.read.WorkPool;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Serves {@code Config.Plan}: it collects the parts of a source, plans in the background, and returns the plan in pages. No
 * call takes long, however large the source is.
 */
public final class PlanService implements AutoCloseable {
    /** A call waits this long for the planner, which is well within a client's share of its timeout for one member. */
    private static final long WAIT_MILLIS = 1_000;

    private final ConfigContext context;
    private final Quotas quotas;
    private final BulkReads bulk;
    private final Uploads uploads = new Uploads(HeapScale.cacheBytes(), System::nanoTime);
    /** A large plan computes for many seconds, so it must not hold a thread that publications need. */
    private final WorkPool planners = new WorkPool("store-plan", 2, 32);

    public PlanService(ConfigContext context, Quotas quotas) {
        this.quotas = quotas;
        this.context = context;
        this.bulk = new BulkReads(context.records().reads());
    }

    public CompletableFuture<ConfigPlanResponse> plan(Caller caller, ConfigPlanRequest request) {
        validate(request);
        ConfigPlanRequest options = request.toBuilder()
                .clearSource()
                .clearPart()
                .clearOffset()
                .clearPlanId()
                .build();
        Uploads.Key key = new Uploads.Key(caller.principal(), caller.namespace(), options);
        Uploads.Progress progress = uploads.advance(
                key,
                request,
                // A plan outlasts this call. Its upload cancels it when the client stops polling.
                parts -> planners.submit(
                        caller.until(Caller.NEVER), () -> new Planner(context, quotas, caller, options, parts).plan()));
        CompletableFuture<MadePlan> plan = progress.plan();
        if (plan == null) {
            return CompletableFuture.completedFuture(
                    unfinished().setMissingPart(progress.missingPart()).build());
        }
        return plan.thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .thenCompose(made -> made.isPresent()
                        ? page(caller, made.get(), request)
                        : CompletableFuture.completedFuture(
                                unfinished().setPending(true).build()))
                .whenComplete((response, failure) -> {
                    if (failure != null || !(response.getPending() || response.getMore())) {
                        uploads.remove(key);
                    }
                });
    }

    private static void validate(ConfigPlanRequest request) {
        ConfigRequests.between("characters of upload_id", request.getUploadId().length(), 16, 64);
        ConfigRequests.between("parts", request.getParts(), 0, Limits.CONFIG_PLAN_PARTS);
        ConfigRequests.between("part", request.getPart(), 0, Math.max(1, request.getParts()) - 1L);
        ConfigRequests.between("mode", request.getModeValue(), 0, ConfigPlanRequest.Mode.MODE_COMPARE_VALUE);
        ConfigRequests.notNegative("offset", request.getOffset());
        if (request.getRequest() && request.getOverride()) {
            throw ConfigRequests.invalid("override", "true", "false together with request");
        }
    }

    private ConfigPlanResponse.Builder unfinished() {
        return ConfigPlanResponse.newBuilder().setHeader(context.headers().at(0));
    }

    private CompletableFuture<ConfigPlanResponse> page(Caller caller, MadePlan plan, ConfigPlanRequest request) {
        if (request.getOffset() > 0
                && !request.getPlanId().equals(plan.summary().getPlanId())) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT, "the namespace has changed while the plan was read; plan again");
        }
        return bulk.compute(
                ReadPool::work,
                caller,
                LocalRead.NOW,
                view -> plan.page(request.getOffset(), new ConfigKeyspaceReader(view)));
    }

    /** Forgets the sources of clients that are gone. Call it periodically. */
    public void expire() {
        uploads.expire();
    }

    @Override
    public void close() {
        planners.close();
    }
}
