package dev.store.cli.services;

import dev.store.api.v1.CheckState;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.api.v1.UpdateCheckResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store service check} command: show the health checks of an instance, or report the status of a check. */
@Command(
        name = "check",
        header = "Show the health checks of an instance, or report the status of a check.",
        footer = {
            "",
            "Examples:",
            "  store service check payments host-1 8080",
            "  store service check payments host-1 8080 disk --status warning --text \"90 %% full\""
        })
final class ServiceCheck extends CallCommand {
    private static final Columns<CheckState> COLUMNS = new Columns<CheckState>()
            .field(ServiceText::check)
            .cell("CHECK", CheckState::getName)
            .cell("STATUS", check -> ServiceText.status(check.getStatus()))
            .cell("SINCE", check -> ServiceText.age(check.getSinceMs()))
            .cell("OUTPUT", CheckState::getOutput)
            .flexible();

    @Mixin
    final InstanceName name = new InstanceName();

    @Parameters(index = "3", arity = "0..1", paramLabel = "CHECK", description = "Name of the check to report.")
    String check = "";

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            order = 1,
            description = "Status to report: passing, warning or critical.")
    @Nullable
    String status;

    @Option(names = "--text", paramLabel = "TEXT", order = 2, description = "Output text of the check, at most 4 KiB.")
    String output = "";

    ServiceCheck(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        String reported = status;
        if (check.isEmpty() != (reported == null)) {
            throw new IllegalArgumentException(
                    "--status and CHECK (expected: both to report a status, or neither to show the checks)");
        }
        return reported == null ? show(client) : report(client, reported);
    }

    private int report(BlockingClient client, String reported) throws IOException {
        UpdateCheckResponse response = client.unary(
                DiscoveryGrpc.getUpdateCheckMethod(),
                UpdateCheckRequest.newBuilder()
                        .setNamespace(namespace())
                        .setOperation(OperationIds.next())
                        .setRef(name.ref())
                        .setCheck(check)
                        .setStatus(ServiceText.status("--status", reported))
                        .setOutput(output)
                        .build());
        long revision = response.getHeader().getRevision();
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("changed", response.getChanged())
                    .field("revision", revision)
                    .endObject()
                    .take());
        } else {
            context.println((response.getChanged() ? "reported" : "nothing new") + ", revision " + revision);
        }
        return ExitCode.OK;
    }

    private int show(BlockingClient client) throws IOException {
        ResolveResponse response = client.unary(
                DiscoveryGrpc.getResolveMethod(),
                ResolveRequest.newBuilder()
                        .setNamespace(namespace())
                        .setService(name.service)
                        .setEvery(true)
                        .setRead(ReadOptions.getDefaultInstance())
                        .build());
        for (InstanceState state : response.getInstancesList()) {
            if (state.getInstance().getNode().equals(name.node)
                    && state.getInstance().getId().equals(name.id)) {
                print(state);
                return ExitCode.OK;
            }
        }
        context.err().println("store: no such instance: " + name);
        return ExitCode.NO;
    }

    private void print(InstanceState state) throws IOException {
        if (!json()) {
            context.println(ServiceText.status(state.getStatus()));
        }
        Listing<CheckState> checks = listing("checks", COLUMNS);
        checks.add(state.getChecksList());
        if (json() || !checks.isEmpty()) {
            checks.print(
                    "",
                    document -> document.field("status", ServiceText.status(state.getStatus()))
                            .field("since_ms", state.getSinceMs()));
        }
    }
}
