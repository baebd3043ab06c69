package dev.store.server.service.configuration.review;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ReviewRuleResponse;
import dev.store.raft.Caller;
import dev.store.raft.v1.ApprovalRuleRecord;
import dev.store.raft.v1.CommandResult;
import dev.store.server.core.auth.Authorizer;
import dev.store.server.core.records.RecordCommand;
import dev.store.server.service.configuration.publish.StoredRules;
import dev.store.server.service.configuration.publish.OptimisticTxnRunner.Change;
import dev.store.server.service.configuration.publish.OptimisticTxnRunner.Plan;
import dev.store.server.service.configuration.request.ConfigRequests;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Sets or removes one approval rule. */
final class RuleChange implements Change<ReviewRuleResponse> {
    private final ReviewContext context;
    private final Caller caller;
    private final String group;
    private final boolean sets;

    private volatile List<String> warnings = List.of();

    RuleChange(ReviewContext context, Caller caller, String group, boolean sets) {
        this.context = context;
        this.caller = caller;
        this.group = ConfigRequests.groupFilter(group);
        this.sets = sets;
    }

    /** Warns if the rules can be bypassed, because permissions are not checked. */
    static List<String> modeWarning(Authorizer authorizer) {
        return authorizer.table().mode() == AccessMode.ACCESS_MODE_ENFORCE
                ? List.of()
                : List.of("access control is not enforced, so anyone can override or remove an approval rule;"
                        + " run \"store access mode enforce\"");
    }

    @Override
    public CompletableFuture<Plan<ReviewRuleResponse>> plan(long revision) {
        return context.read(revision, view -> {
            StoredRules rules = new StoredRules(view, caller.namespace());
            return sets ? set(rules) : remove(rules);
        });
    }

    private Plan<ReviewRuleResponse> set(StoredRules rules) {
        Authorizer authorizer = context.config().authorizer();
        warnings = Stream.concat(
                        modeWarning(authorizer).stream(),
                        new PlaceholderWarnings(rules.view(), caller.namespace())
                                .aboutGroup(group, authorizer.permissions(caller)).stream())
                .toList();
        long revision = rules.view().revision();
        if (rules.has(group)) {
            return Plan.unchanged(response(revision));
        }
        int count = rules.all().size() + 1;
        if (count > Limits.APPROVAL_RULES) {
            throw ConfigRequests.tooLarge("approval rules", String.valueOf(count), Limits.APPROVAL_RULES);
        }
        return Plan.of(RecordCommand.by(caller)
                .whenNonePutAfter(StoredRules.PREFIX, revision)
                .put(StoredRules.key(group), ApprovalRuleRecord.getDefaultInstance()));
    }

    private Plan<ReviewRuleResponse> remove(StoredRules rules) {
        if (!rules.has(group)) {
            throw new StoreException(
                    ErrorCode.CONFIG_NOT_FOUND,
                    (group.isEmpty() ? "namespace " + caller.namespace() : "group " + group)
                            + " has no approval rule of its own");
        }
        if (!group.isEmpty() && rules.has("")) {
            warnings = List.of("the rule of the whole namespace still covers group " + group);
        }
        return Plan.of(
                RecordCommand.by(caller).whenPresent(StoredRules.key(group)).delete(StoredRules.key(group)));
    }

    @Override
    public ReviewRuleResponse response(CommandResult result) {
        return response(result.getRevision());
    }

    private ReviewRuleResponse response(long revision) {
        return ReviewRuleResponse.newBuilder()
                .setHeader(context.header(revision))
                .addAllWarnings(warnings)
                .build();
    }
}
