package dev.store.cli.setup;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.api.v1.SetupRole;
import dev.store.api.v1.SetupUser;
import java.util.List;
import java.util.stream.Stream;

/** The sections of a setup file. The constant names are their keys. */
enum Section {
    roles(SetupKind.SETUP_KIND_ROLE, "role", 1),
    users(SetupKind.SETUP_KIND_USER, "user", 1),
    quotas(SetupKind.SETUP_KIND_QUOTA, "quota", 1),
    approvals(SetupKind.SETUP_KIND_APPROVAL, "approval rule", 2),
    services(SetupKind.SETUP_KIND_POLICY, "service policy", 2);

    /** The group of the approval rule that covers a whole namespace. */
    private static final String ALL_GROUPS = "*";

    final SetupKind kind;
    final String noun;

    /** The number of keys between the section and an item. */
    final int depth;

    Section(SetupKind kind, String noun, int depth) {
        this.kind = kind;
        this.noun = noun;
        this.depth = depth;
    }

    static Section of(SetupItem item) {
        return Stream.of(values())
                .filter(section ->
                        section.kind.getNumber() == item.getContentCase().getNumber())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the cluster has an unknown kind of item (expected: a newer version of this command)"));
    }

    boolean hasNamespace() {
        return this != roles && this != users;
    }

    /** The keys between the section and an item. */
    List<String> path(SetupItem item) {
        return switch (this) {
            case roles, users -> List.of(item.getName());
            case quotas -> List.of(item.getNamespace());
            case approvals, services ->
                List.of(item.getNamespace(), item.getName().isEmpty() ? ALL_GROUPS : item.getName());
        };
    }

    SetupItem read(List<String> path, YamlValue value) {
        SetupItem.Builder item = SetupItem.newBuilder().setNamespace(hasNamespace() ? path.getFirst() : "");
        if (this != quotas && !(this == approvals && path.getLast().equals(ALL_GROUPS))) {
            item.setName(path.getLast());
        }
        switch (this) {
            case roles ->
                item.setRole(SetupRole.newBuilder()
                        .addAllGrants(
                                value.list().stream().map(GrantFields::read).toList()));
            case users -> item.setUser(SetupUser.newBuilder().addAllRoles(value.texts()));
            case quotas -> SettingFields.QUOTA.read(value, item.getQuotaBuilder());
            case approvals -> SettingFields.APPROVAL.read(value, item.getApprovalBuilder());
            case services -> SettingFields.POLICY.read(value, item.getPolicyBuilder());
        }
        return item.build();
    }

    JsonElement write(SetupItem item) {
        return switch (this) {
            case roles -> {
                JsonArray grants = new JsonArray();
                item.getRole().getGrantsList().forEach(grant -> grants.add(GrantFields.write(grant)));
                yield grants;
            }
            case users -> SettingFields.array(item.getUser().getRolesList());
            case quotas -> SettingFields.QUOTA.write(item.getQuota());
            case approvals -> SettingFields.APPROVAL.write(item.getApproval());
            case services -> SettingFields.POLICY.write(item.getPolicy());
        };
    }
}
