package dev.store.cli.configuration;

import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewDecisionResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of the commands that approve or reject a change request. */
@Command
abstract class ConfigApprovalDecision extends CallCommand {
    @Parameters(
            index = "0",
            paramLabel = "ID",
            description = "The number of the request, or its last digits, as in ..100.")
    String id = "";

    @Option(
            names = {"-m", "--comment"},
            paramLabel = "TEXT",
            order = 1,
            description = "Comment to record in the request.")
    String comment = "";

    ConfigApprovalDecision(Context context) {
        super(context);
    }

    final int decide(BlockingClient client, MethodDescriptor<ReviewDecisionRequest, ReviewDecisionResponse> method)
            throws IOException {
        ReviewDecisionResponse response = client.unary(
                method,
                ReviewDecisionRequest.newBuilder()
                        .setNamespace(namespace())
                        .setOperation(OperationIds.next())
                        .setId(ShortNumbers.request(client, namespace(), id))
                        .setComment(comment)
                        .build());
        ContentWarnings.fromServer(context, response.getWarningsList());
        ChangeRequest request = response.getRequest();
        long revision = response.getHeader().getRevision();
        if (json()) {
            Json json = RequestText.fields(new Json().object(), request)
                    .field("revision", revision)
                    .field("release", response.getRelease())
                    .array("entries");
            for (ConfigOutcome outcome : response.getOutcomesList()) {
                ConfigText.key(json.object(), outcome.getKey())
                        .field("version", outcome.getVersion())
                        .field("changed", outcome.getChanged())
                        .endObject();
            }
            context.println(json.endArray().endObject().take());
        } else {
            context.println("request " + request.getId() + " " + RequestText.state(request) + ": "
                    + RequestText.change(request, namespace()));
            ConfigText.printOutcomes(this, revision, response.getOutcomesList(), false);
            if (response.getRelease() != 0) {
                context.println("release " + response.getRelease() + " has started; see `store config release show "
                        + response.getRelease() + "`");
            }
        }
        return ExitCode.OK;
    }
}
