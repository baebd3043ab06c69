package dev.store.server.configuration.release.review;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.Limits;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ReviewRule;
import dev.store.api.v1.SetupApproval;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ApprovalRuleRecord;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ApprovalRules;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.StoredRules;
import dev.store.server.keys.setup.ItemId;
import dev.store.server.keys.setup.SetupDraft;
import dev.store.server.keys.setup.SetupPart;
import java.util.List;
import java.util.function.Supplier;

/** The approval rules of the setup. They need the permissions, and pass the checks, of {@link RuleChange}. */
public final class RuleSetup implements SetupPart {
    private final Supplier<ConfigContext> context;

    /** @param context is available once the node serves requests */
    public RuleSetup(Supplier<ConfigContext> context) {
        this.context = context;
    }

    @Override
    public SetupKind kind() {
        return SetupKind.SETUP_KIND_APPROVAL;
    }

    @Override
    public RecordKind recordKind() {
        return RecordKind.APPROVAL_RULE;
    }

    @Override
    public ByteString key(ItemId id) {
        return StoredRules.key(id.name());
    }

    @Override
    public SetupItem item(String namespace, ByteString key, ByteString value) throws InvalidProtocolBufferException {
        String group =
                key.equals(StoredRules.PREFIX) ? "" : RecordKey.parts(key, 1).getFirst();
        return item(namespace, group, ApprovalRuleRecord.parseFrom(value).getWithoutImports());
    }

    private static SetupItem item(String namespace, String group, boolean withoutReferences) {
        return SetupItem.newBuilder()
                .setNamespace(namespace)
                .setName(group)
                .setApproval(SetupApproval.newBuilder().setWithoutReferences(withoutReferences && !group.isEmpty()))
                .build();
    }

    @Override
    public SetupItem canonical(SetupItem wanted) {
        return item(
                wanted.getNamespace(),
                ConfigRequests.groupFilter(wanted.getName()),
                wanted.getApproval().getWithoutReferences());
    }

    @Override
    public void requireRead(PermissionSet permissions, String namespace, String name) {
        permissions.require(on(AccessAction.ACCESS_ACTION_READ, namespace, name));
    }

    @Override
    public List<RequiredPermission> toMake(SetupChange change) {
        ItemId id = ItemId.of(change);
        boolean coversReferences =
                change.hasAfter() && !change.getAfter().getApproval().getWithoutReferences();
        RequiredPermission manage =
                on(AccessAction.ACCESS_ACTION_MANAGE, id.namespace(), coversReferences ? "" : id.name());
        boolean weakens = change.hasBefore() && !coversReferences;
        return weakens
                ? List.of(on(AccessAction.ACCESS_ACTION_OVERRIDE, id.namespace(), id.name()), manage)
                : List.of(manage);
    }

    private static RequiredPermission on(AccessAction action, String namespace, String group) {
        return ConfigPermissions.permission(action, new EntryName(namespace, group, ""));
    }

    @Override
    public void write(SetupDraft draft, List<SetupChange> changes) {
        ConfigContext config = context.get();
        List<ReviewRule> all =
                draft.allAfter(kind()).stream().map(RuleSetup::rule).toList();
        if (all.size() > Limits.APPROVAL_RULES) {
            throw ConfigRequests.tooLarge("approval rules", String.valueOf(all.size()), Limits.APPROVAL_RULES);
        }
        ApprovalRules rules =
                config.approvalRules(draft.view(), draft.caller().namespace()).replacedBy(all);
        ReferenceWarnings references = new ReferenceWarnings(config, draft.caller(), draft.view());
        for (SetupChange change : changes) {
            if (!change.hasAfter()) {
                draft.command().delete(key(ItemId.of(change)));
                continue;
            }
            ReviewRule rule = rule(change.getAfter());
            List<String> unreviewed = references.about(rule, rules);
            if (!rule.getWithReferences()) {
                RuleChange.refuseUnlessAllowed(unreviewed, draft.allow());
            }
            draft.warn(RuleChange.modeWarning(config.authorizer()));
            draft.warn(unreviewed);
            draft.command().put(key(ItemId.of(change)), RuleChange.record(rule.getWithReferences()));
        }
    }

    private static ReviewRule rule(SetupItem item) {
        return ReviewRule.newBuilder()
                .setGroup(item.getName())
                .setWithReferences(!item.getApproval().getWithoutReferences())
                .build();
    }
}
