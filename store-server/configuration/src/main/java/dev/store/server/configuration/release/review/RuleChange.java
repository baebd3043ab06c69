package dev.store.server.configuration.release.review;

import dev.store.api.Limits;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ReviewRule;
import dev.store.api.v1.ReviewRuleRequest;
import dev.store.api.v1.ReviewRuleResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.ApprovalRuleRecord;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.HarmCheck;
import dev.store.server.configuration.release.OptimisticTxnRunner.Change;
import dev.store.server.configuration.release.OptimisticTxnRunner.Plan;
import dev.store.server.configuration.release.StoredRules;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Sets or removes one approval rule. */
final class RuleChange implements Change<ReviewRuleResponse> {
    private static final String WHO_CAN_COVER =
            "only a rule that is set with the action manage on the whole namespace covers references";

    private final ReviewContext context;
    private final Caller caller;
    private final String group;
    private final boolean sets;
    private final List<String> allow;

    private volatile List<String> warnings = List.of();

    /** Whether the rule covers references, because the caller manages the namespace or because the rule already does. */
    private volatile boolean extended;

    RuleChange(ReviewContext context, Caller caller, ReviewRuleRequest request, boolean sets) {
        this.context = context;
        this.caller = caller;
        this.group = ConfigRequests.groupFilter(request.getGroup());
        this.allow = request.getAllowList();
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
        return context.read(caller, revision, view -> {
            StoredRules rules = new StoredRules(view, caller.namespace());
            return sets ? set(rules) : remove(rules);
        });
    }

    private Plan<ReviewRuleResponse> set(StoredRules rules) {
        List<ReviewRule> all = rules.all();
        Optional<ReviewRule> existing =
                all.stream().filter(rule -> rule.getGroup().equals(group)).findFirst();
        // Narrowing a rule is a removal, which needs another permission.
        extended = managesNamespace()
                || existing.filter(ReviewRule::getWithReferences).isPresent();
        ReviewRule next = ReviewRule.newBuilder()
                .setGroup(group)
                .setWithReferences(extended)
                .build();
        List<String> unreviewed = new ReferenceWarnings(context.config(), caller, rules.view()).about(next);
        if (!extended) {
            refuseUnlessAllowed(unreviewed, allow);
        }
        warnings = Stream.of(modeWarning(context.config().authorizer()), emptyGroupWarning(rules.view()), unreviewed)
                .flatMap(List::stream)
                .toList();
        long revision = rules.view().revision();
        if (existing.isPresent() && existing.get().getWithReferences() == extended) {
            return Plan.unchanged(response(revision));
        }
        int count = all.size() + (existing.isPresent() ? 0 : 1);
        if (count > Limits.APPROVAL_RULES) {
            throw ConfigRequests.tooLarge("approval rules", String.valueOf(count), Limits.APPROVAL_RULES);
        }
        return Plan.of(RecordCommand.by(caller)
                .whenNonePutAfter(StoredRules.PREFIX, revision)
                .put(StoredRules.key(group), record(extended)));
    }

    static ApprovalRuleRecord record(boolean withReferences) {
        return ApprovalRuleRecord.newBuilder()
                .setWithReferences(withReferences)
                .setWithoutImports(!withReferences)
                .build();
    }

    /** Refuses a rule that does not cover references, if its group has some to entries that need no approval. */
    static void refuseUnlessAllowed(List<String> unreviewed, List<String> allow) {
        new HarmCheck(allow, false)
                .add(
                        Harm.UNREVIEWED_REFERENCES,
                        unreviewed.isEmpty()
                                ? unreviewed
                                : Stream.concat(unreviewed.stream(), Stream.of(WHO_CAN_COVER))
                                        .toList())
                .enforce();
    }

    /** A rule for a mistyped group would protect nothing. */
    private List<String> emptyGroupWarning(KeyspaceView view) {
        if (group.isEmpty()) {
            return List.of();
        }
        List<StoredHead> live = new ArrayList<>();
        new ConfigKeyspaceReader(view)
                .entries(caller.namespace(), group, null, false, head -> !(head.isLive() && live.add(head)));
        return live.isEmpty()
                ? List.of("group " + group + " has no entries; check the spelling of its name")
                : List.of();
    }

    /** The permission to set a rule that reaches the entries of other groups. */
    static RequiredPermission onNamespace(Caller caller) {
        return ConfigPermissions.permission(
                AccessAction.ACCESS_ACTION_MANAGE, new EntryName(caller.namespace(), "", ""));
    }

    private boolean managesNamespace() {
        return context.config().authorizer().permissions(caller).allows(onNamespace(caller));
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
                .setWithReferences(extended)
                .build();
    }
}
