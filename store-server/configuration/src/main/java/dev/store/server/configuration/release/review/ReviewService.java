package dev.store.server.configuration.release.review;

import dev.store.api.Limits;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewDecisionResponse;
import dev.store.api.v1.ReviewGetRequest;
import dev.store.api.v1.ReviewGetResponse;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewListRequest;
import dev.store.api.v1.ReviewListResponse;
import dev.store.api.v1.ReviewListRulesRequest;
import dev.store.api.v1.ReviewListRulesResponse;
import dev.store.api.v1.ReviewPreviewRequest;
import dev.store.api.v1.ReviewRule;
import dev.store.api.v1.ReviewRuleRequest;
import dev.store.api.v1.ReviewSubmitRequest;
import dev.store.api.v1.ReviewSubmitResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.OptimisticTxnRunner;
import dev.store.server.configuration.release.StoredRules;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The {@code store.v1.Review} service: approval rules and change requests. */
public final class ReviewService implements BindableService {
    private static final AccessKind KIND = AccessKind.ACCESS_KIND_CONFIGURATION;
    private static final int PAGE_REQUESTS = 100;
    private static final List<AccessAction> DATA_ACTIONS = List.of(
            AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_WRITE, AccessAction.ACCESS_ACTION_MANAGE);

    /** The stored request names the entries, so the service checks the permissions on them. */
    private static final MethodPermission.Check<Object> SOME =
            (permissions, caller, request) -> permissions.requireSome(KIND, caller.namespace());

    private static final MethodPermission<ReviewDecisionRequest> DECIDE =
            MethodPermission.<ReviewDecisionRequest>writes(SOME).asAdminAction();

    /** A request or a preview needs the permissions of the call that would make its write directly. */
    private static final MethodPermission.Check<ReviewChange> OF_WRITE = (permissions, caller, change) -> {
        permissions.requireSome(KIND, caller.namespace());
        switch (change.getWriteCase()) {
            case PUBLISH -> ConfigPermissions.PUBLISH.check().check(permissions, caller, change.getPublish());
            case DELETE -> ConfigPermissions.DELETE.check().check(permissions, caller, change.getDelete());
            case PURGE -> ConfigPermissions.PURGE.check().check(permissions, caller, change.getPurge());
            case ROLLBACK -> ConfigPermissions.ROLLBACK.check().check(permissions, caller, change.getRollback());
            case START_GRAY -> ConfigPermissions.START_GRAY.check().check(permissions, caller, change.getStartGray());
            case PROMOTE_GRAY -> ConfigPermissions.END_GRAY.check().check(permissions, caller, change.getPromoteGray());
            case ABORT_GRAY -> ConfigPermissions.END_GRAY.check().check(permissions, caller, change.getAbortGray());
            case SET_SCHEMA -> ConfigPermissions.SET_SCHEMA.check().check(permissions, caller, change.getSetSchema());
            case DELETE_SCHEMA ->
                ConfigPermissions.DELETE_SCHEMA.check().check(permissions, caller, change.getDeleteSchema());
            case SET_RETENTION ->
                ConfigPermissions.SET_RETENTION.check().check(permissions, caller, change.getSetRetention());
            case APPLY -> ConfigPermissions.APPLY.check().check(permissions, caller, change.getApply());
            case WRITE_NOT_SET -> {}
        }
    };

    private static final MethodPermission<ReviewSubmitRequest> SUBMIT = MethodPermission.writes(
            (permissions, caller, request) -> OF_WRITE.check(permissions, caller, request.getChange()));

    private static final MethodPermission<ReviewPreviewRequest> PREVIEW = MethodPermission.reads(
            (permissions, caller, request) -> OF_WRITE.check(permissions, caller, request.getChange()));

    private final ReviewContext context;

    public ReviewService(ConfigContext config) {
        this.context =
                new ReviewContext(config, new Reviewers(config.authorizer()), new RequestContents(config.secrets()));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(ReviewGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(
                        ReviewGrpc.getSetRuleMethod(),
                        onRule(AccessAction.ACCESS_ACTION_MANAGE),
                        (caller, request) -> runner().run(caller, new RuleChange(context, caller, request, true)))
                .unary(
                        ReviewGrpc.getDeleteRuleMethod(),
                        onRule(AccessAction.ACCESS_ACTION_OVERRIDE, AccessAction.ACCESS_ACTION_MANAGE),
                        (caller, request) -> runner().run(caller, new RuleChange(context, caller, request, false)))
                .unary(ReviewGrpc.getListRulesMethod(), MethodPermission.reads(SOME), this::listRules)
                .unary(
                        ReviewGrpc.getPreviewMethod(),
                        PREVIEW,
                        (caller, request) -> new WritePreview(
                                        context, caller, RequestedWrite.of(caller.namespace(), request.getChange()))
                                .run())
                .unary(ReviewGrpc.getSubmitMethod(), SUBMIT, this::submit)
                .unary(ReviewGrpc.getListMethod(), MethodPermission.reads(SOME), this::list)
                .unary(ReviewGrpc.getGetMethod(), MethodPermission.reads(SOME), this::get)
                .unary(ReviewGrpc.getApproveMethod(), DECIDE, this::approve)
                .unary(ReviewGrpc.getRejectMethod(), DECIDE, this::reject)
                .bound();
    }

    private static MethodPermission<ReviewRuleRequest> onRule(AccessAction... actions) {
        MethodPermission<ReviewRuleRequest> permission = MethodPermission.writes((permissions, caller, request) -> {
            for (AccessAction action : actions) {
                permissions.require(ConfigPermissions.permission(
                        action, new EntryName(caller.namespace(), request.getGroup(), "")));
            }
            if (request.getWithReferences()) {
                permissions.require(RuleChange.onNamespace(caller));
            }
        });
        return permission.asAdminAction();
    }

    private OptimisticTxnRunner runner() {
        return context.config().txnRunner();
    }

    private CompletableFuture<ReviewSubmitResponse> submit(Caller caller, ReviewSubmitRequest request) {
        return runner().run(
                        caller,
                        new Submission(
                                context,
                                caller,
                                RequestedWrite.of(caller.namespace(), request.getChange()),
                                request.getReplace()));
    }

    private CompletableFuture<ReviewDecisionResponse> approve(Caller caller, ReviewDecisionRequest request) {
        ConfigRequests.text("comment", request.getComment());
        return runner().run(caller, new Approval(context, caller, request));
    }

    private CompletableFuture<ReviewDecisionResponse> reject(Caller caller, ReviewDecisionRequest request) {
        ConfigRequests.text("comment", request.getComment());
        return runner().run(caller, new Rejection(context, caller, request));
    }

    private CompletableFuture<ReviewListRulesResponse> listRules(Caller caller, ReviewListRulesRequest request) {
        Authorizer authorizer = context.config().authorizer();
        return context.config().records().reads().large(request.getRead(), view -> {
            PermissionSet permissions = authorizer.permissions(caller);
            List<NameRange> known = DATA_ACTIONS.stream()
                    .flatMap(action -> permissions.allowedNames(action, KIND, caller.namespace()).stream())
                    .toList();
            List<ReviewRule> rules = new StoredRules(view, caller.namespace())
                    .all().stream()
                            .filter(rule ->
                                    known.stream().anyMatch(ConfigPermissions.group(rule.getGroup(), "")::overlaps))
                            .toList();
            return ReviewListRulesResponse.newBuilder()
                    .setHeader(context.header(view.revision()))
                    .addAllRules(rules)
                    .addAllWarnings(rules.isEmpty() ? List.of() : RuleChange.modeWarning(authorizer))
                    .build();
        });
    }

    private CompletableFuture<ReviewListResponse> list(Caller caller, ReviewListRequest request) {
        ConfigRequests.between("limit", request.getLimit(), 0, PAGE_REQUESTS);
        ConfigRequests.notNegative("before_id", request.getBeforeId());
        int limit = request.getLimit() == 0 ? PAGE_REQUESTS : request.getLimit();
        return context.config().records().reads().large(request.getRead(), view -> {
            List<StoredRequest> matching = StoredRequest.all(view, caller.namespace()).stream()
                    .filter(stored -> request.getBeforeId() == 0 || stored.id() < request.getBeforeId())
                    .filter(stored -> (request.getClosed() || stored.isOpen())
                            && context.reviewers().maySee(caller, stored))
                    .sorted(Comparator.comparingLong(StoredRequest::id).reversed())
                    .toList();
            ReviewListResponse.Builder page =
                    ReviewListResponse.newBuilder().setHeader(context.header(view.revision()));
            int bytes = 0;
            for (int i = 0; i < Math.min(limit, matching.size()) && bytes < Limits.RESULT_BYTES / 2; i++) {
                page.addRequests(matching.get(i).toProto(view));
                bytes += page.getRequests(i).getSerializedSize();
            }
            return page.setMore(matching.size() > page.getRequestsCount()).build();
        });
    }

    private CompletableFuture<ReviewGetResponse> get(Caller caller, ReviewGetRequest request) {
        return context.config().records().reads().compute(caller, request.getRead(), view -> {
            StoredRequest stored = context.reviewers().find(view, caller, request.getId());
            ReviewGetResponse.Builder response = ReviewGetResponse.newBuilder()
                    .setHeader(context.header(view.revision()))
                    .setRequest(stored.toProto(view))
                    .addAllWarnings(stored.record().getWarningsList())
                    .setCannotApprove(context.reviewers().obstacle(view, caller, stored));
            if (stored.isOpen()) {
                context.reviewers().require(caller, ReviewGrpc.getGetMethod(), stored, AccessAction.ACCESS_ACTION_READ);
                RequestedWrite write = context.contents().read(view, stored);
                // An older member has stored its warnings about references with the request.
                new ReferenceWarnings(context.config(), caller, view)
                        .about(write, stored.row().modRevision()).stream()
                                .filter(warning ->
                                        !stored.record().getWarningsList().contains(warning))
                                .forEach(response::addWarnings);
                RequestDiffs diffs = new RequestDiffs(
                        view,
                        write,
                        context.config().secrets(),
                        request.getReveal() ? caller : null,
                        RequestContents.formerSecrets(view, stored));
                for (int i = 0; i < write.edits().size(); i++) {
                    response.addDiffs(diffs.of(
                            write.edits().get(i),
                            response.getRequest().getTargets(i).getBaseVersion()));
                }
            }
            return response.build();
        });
    }
}
