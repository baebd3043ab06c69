package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.CheckAccessRequest;
import dev.store.api.v1.CheckAccessResponse;
import dev.store.api.v1.DecidingGrant;
import dev.store.api.v1.KeySelector;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The {@code store access check} command: check whether a user or token has a permission, and show the grant that
 * allows it.
 */
@Command(
        name = "check",
        header = "Check whether a user or token has a permission, and show the grant that allows it.",
        description = "The exit code is 1 if the permission is denied.",
        footer = {
            "",
            "Examples:",
            "  store access check alice write app/db",
            "  store access check token:ci write app/ --prefix -n eu",
            "  store access check alice manage --kind cluster"
        })
final class AccessCheckCommand extends CallCommand {
    @Parameters(index = "0", paramLabel = "PRINCIPAL", description = "A user name, or token:NAME.")
    String principal = "";

    @Parameters(index = "1", paramLabel = "ACTION", description = "One of ${COMPLETION-CANDIDATES}.")
    ActionName action = ActionName.read;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "RESOURCE",
            description = "The key, service, entry or lock. Default: all names.")
    @Nullable
    String name;

    @Mixin
    final ResourceOptions resource = new ResourceOptions();

    AccessCheckCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        CheckAccessRequest.Builder request = CheckAccessRequest.newBuilder()
                .setPrincipal(principal)
                .setNamespace(resource.kind.isClusterWide() ? "" : namespace())
                .setKind(resource.kind.kind)
                .setAction(action.action);
        KeySelector names = resource.names(name);
        if (names != null) {
            request.setNames(names);
        }
        CheckAccessResponse response = client.unary(AccessGrpc.getCheckAccessMethod(), request.build());
        if (json()) {
            context.println(json(response));
        } else if (response.getAllowed()) {
            if (response.getDecidingCount() == 0) {
                context.println("yes");
            }
            for (DecidingGrant each : response.getDecidingList()) {
                context.println("yes, by role " + each.getRole() + ": " + Grants.text(each.getGrant()));
            }
        } else {
            context.println("no: " + Text.escapeControls(response.getReason()));
        }
        return response.getAllowed() ? ExitCode.OK : ExitCode.NO;
    }

    private static String json(CheckAccessResponse response) {
        Json document = new Json()
                .object()
                .field("allowed", response.getAllowed())
                .field("reason", response.getReason())
                .array("deciding");
        for (DecidingGrant each : response.getDecidingList()) {
            document.object().field("role", each.getRole());
            Grants.fields(document, each.getGrant());
            document.endObject();
        }
        return document.endArray().endObject().take();
    }
}
