package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Base class of the commands that grant a permission to a role or revoke it. */
@Command
abstract class RoleChange extends CallCommand {
    @Parameters(index = "0", paramLabel = "ROLE", description = "Role name.")
    String role = "";

    @Parameters(
            index = "1",
            paramLabel = "ACTION,...",
            description = "One or more of read, write and manage. For configuration also reveal, approve and override.")
    String actions = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "RESOURCE",
            description = "The key, service, entry or lock. Default: all names.")
    @Nullable
    String name;

    @Mixin
    final ResourceOptions resource = new ResourceOptions();

    RoleChange(Context context) {
        super(context);
    }

    @Override
    protected final int run(BlockingClient client) throws IOException {
        Grant.Builder grant = Grant.newBuilder()
                .setNamespace(resource.kind.isClusterWide() ? "" : namespace())
                .setKind(resource.kind.kind);
        ActionName.parse(actions).forEach(each -> grant.addActions(each.action));
        KeySelector names = resource.names(name);
        if (names != null) {
            grant.setNames(names);
        }
        ChangeRoleRequest request = change(ChangeRoleRequest.newBuilder().setName(role), grant.build());
        return printConfirmation(
                role + ": " + pastTenseVerb() + " " + Grants.text(grant.build()),
                client.unary(AccessGrpc.getChangeRoleMethod(), request).getHeader());
    }

    /** Completes the request that adds or removes the grant. */
    abstract ChangeRoleRequest change(ChangeRoleRequest.Builder request, Grant grant);

    /** Returns the verb for the confirmation message. */
    abstract String pastTenseVerb();
}
