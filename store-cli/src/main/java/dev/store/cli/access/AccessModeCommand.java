package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.AccessStatusRequest;
import dev.store.api.v1.AccessStatusResponse;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store access mode} command: show or set the access-control mode. */
@Command(
        name = "mode",
        header = "Show or set the access-control mode.",
        description = {
            "off: all requests are allowed. observe: all requests are allowed, but those that would be"
                    + " denied are logged and counted. enforce: requests without permission are denied."
        },
        footer = {"", "Examples:", "  store access mode", "  store access mode observe"})
final class AccessModeCommand extends CallCommand {
    /** The access-control modes. The constant names are the command-line values. */
    enum ModeName {
        off(AccessMode.ACCESS_MODE_OFF),
        observe(AccessMode.ACCESS_MODE_OBSERVE),
        enforce(AccessMode.ACCESS_MODE_ENFORCE);

        final AccessMode mode;

        ModeName(AccessMode mode) {
            this.mode = mode;
        }

        static String of(AccessMode mode) {
            for (ModeName name : values()) {
                if (name.mode == mode) {
                    return name.name();
                }
            }
            return "?";
        }
    }

    @Parameters(index = "0", arity = "0..1", paramLabel = "MODE", description = "One of ${COMPLETION-CANDIDATES}.")
    @Nullable
    ModeName wanted;

    @Option(
            names = "--keep-unchecked-routes",
            description =
                    "Enforce although traffic policies or gateways send traffic to services without consent. They keep routing.")
    boolean keepUncheckedRoutes;

    AccessModeCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (wanted != null) {
            SetAccessModeRequest request = SetAccessModeRequest.newBuilder()
                    .setMode(wanted.mode)
                    .setKeepUncheckedRoutes(keepUncheckedRoutes)
                    .build();
            return printConfirmation(
                    "mode: " + wanted,
                    client.unary(AccessGrpc.getSetAccessModeMethod(), request).getHeader());
        }
        AccessStatusResponse status =
                client.unary(AccessGrpc.getAccessStatusMethod(), AccessStatusRequest.getDefaultInstance());
        String mode = ModeName.of(status.getMode());
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("mode", mode)
                    .field("refused", status.getRefused())
                    .field("tls", status.getTls())
                    .field("users", status.getUsers())
                    .field("tokens", status.getTokens())
                    .endObject()
                    .take());
            return ExitCode.OK;
        }
        context.println("mode      " + mode);
        context.println("tls       " + status.getTls());
        context.println("users     " + status.getUsers());
        context.println("tokens    " + status.getTokens());
        context.println("refused   " + status.getRefused() + " since " + client.endpoint() + " started");
        return ExitCode.OK;
    }
}
