package dev.store.server.configuration.release;

import com.google.protobuf.Message;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ConfigReview;
import dev.store.raft.Caller;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One write that gives a reason to skip approval. It counts as an override only if a rule covers it, and is then always audited. */
public final class EmergencyOverride implements Clearance {
    private static final String FIELD = "override_reason";

    private final ConfigContext context;
    private final Caller caller;
    private final ChangeSet changes;
    private final String method;
    private final Message request;

    /** Whether the latest attempt, which is the one that takes effect, has passed a rule. */
    private volatile boolean used;

    EmergencyOverride(ConfigContext context, Caller caller, ChangeSet changes) {
        this.context = context;
        this.caller = caller;
        this.changes = changes;
        this.method = changes.method().getFullMethodName();
        this.request = changes.request();
    }

    /** The reason that a write request gives; empty if it is no override. */
    public static String reason(Message request) {
        return (String) request.getField(request.getDescriptorForType().findFieldByName(FIELD));
    }

    CompletableFuture<Written> run() {
        ConfigRequests.text(FIELD, reason(request));
        if (reason(request).isBlank()) {
            throw ConfigRequests.invalid(FIELD, reason(request), "the reason for the override");
        }
        return context.txnRunner()
                .run(caller, new ChangeSetWrite(context, caller, changes, this))
                .whenComplete((response, failure) -> {
                    ErrorCode code = failure == null
                            ? null
                            : GrpcErrors.fromGrpc(failure).code();
                    if (used && code != null && code.outcome() == ErrorCode.Outcome.UNKNOWN) {
                        context.authorizer().recordUncertainAdminAction(caller, method, request, code.name());
                    }
                });
    }

    @Override
    public void committed(long revision) {
        if (used) {
            context.authorizer().recordAdminAction(caller, method, request, revision);
        }
    }

    @Override
    public @Nullable Stamp admit(List<EntryName> ruled) {
        for (EntryName target : ruled) {
            context.authorizer()
                    .require(caller, method, ConfigPermissions.permission(AccessAction.ACCESS_ACTION_OVERRIDE, target));
        }
        used = !ruled.isEmpty();
        return used
                ? new Stamp(
                        ConfigReview.newBuilder()
                                .setOverrideReason(reason(request))
                                .build(),
                        null)
                : null;
    }
}
