package dev.store.cli.access;

import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.Grant;
import dev.store.cli.command.Context;
import picocli.CommandLine.Command;

/** The {@code store role revoke} command: revoke a permission from a role. */
@Command(
        name = "revoke",
        header = "Revoke a permission from a role.",
        description = "Use the same arguments as when you granted it, including the namespace. `-n 'eu-*'` is the"
                + " grant for all namespaces with that prefix, and `-n '*'` the one for all namespaces.",
        footer = {
            "",
            "Examples:",
            "  store role revoke shop read,write shop/ --prefix",
            "  store role revoke shop read payments --kind services",
            "  store role revoke ops read,manage --kind cluster"
        })
final class RoleRevoke extends RoleChange {
    RoleRevoke(Context context) {
        super(context);
    }

    @Override
    ChangeRoleRequest change(ChangeRoleRequest.Builder request, Grant grant) {
        return request.addRemoveGrants(grant).build();
    }

    @Override
    String pastTenseVerb() {
        return "revoked";
    }
}
