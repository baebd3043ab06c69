package dev.store.cli.access;

import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.Grant;
import dev.store.cli.command.Context;
import picocli.CommandLine.Command;

/** The {@code store role grant} command: grant a permission to a role. */
@Command(
        name = "grant",
        header = "Grant a permission to a role.",
        description = "The permission applies to the namespace given by -n. `-n 'eu-*'` selects all namespaces with"
                + " that prefix, and `-n '*'` all namespaces.",
        footer = {
            "",
            "Examples:",
            "  store role grant shop read,write shop/ --prefix",
            "  store role grant shop read payments --kind services",
            "  store role grant ops read,manage --kind cluster"
        })
final class RoleGrant extends RoleChange {
    RoleGrant(Context context) {
        super(context);
    }

    @Override
    ChangeRoleRequest change(ChangeRoleRequest.Builder request, Grant grant) {
        return request.addAddGrants(grant).build();
    }

    @Override
    String pastTenseVerb() {
        return "granted";
    }
}
