package dev.store.cli.configuration;

import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewSubmitRequest;
import dev.store.api.v1.ReviewSubmitResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a command that writes where a rule may require approval: submit a change request, or override the rule. */
public final class ReviewOptions {
    static final String NO_REQUEST = "nothing would change, so no request was submitted";

    @Option(
            names = "--request",
            order = 25,
            description = "Submit the change as a request, which another principal approves.")
    boolean request;

    @Option(
            names = "--override",
            paramLabel = "REASON",
            order = 26,
            description = "In an emergency, skip a required approval. Needs the action override, and is audited.")
    @Nullable
    String override;

    /** Whether the command must {@link #submit} its writes instead of making them. */
    public boolean isRequest() {
        if (request && override != null) {
            throw new IllegalArgumentException("--request with --override (expected: one of them)");
        }
        return request;
    }

    /** The value for the field {@code override_reason} of a write; empty without an override. */
    public String overrideReason() {
        if (override != null && override.isBlank()) {
            throw new IllegalArgumentException("--override: \"\" (expected: the reason for the override)");
        }
        return override == null ? "" : override;
    }

    /** Submits one change request, prints it, and returns the exit code. */
    public int submit(CallCommand command, BlockingClient client, ReviewChange.Builder change) throws IOException {
        ReviewSubmitResponse response = client.unary(
                ReviewGrpc.getSubmitMethod(),
                ReviewSubmitRequest.newBuilder()
                        .setNamespace(command.namespace())
                        .setOperation(OperationIds.next())
                        .setChange(change)
                        .build());
        ContentWarnings.fromServer(command.context, response.getWarningsList());
        ChangeRequest submitted = response.getRequest();
        if (command.json()) {
            Json json = new Json().object().array("requests");
            if (response.hasRequest()) {
                RequestText.fields(json.object(), submitted).endObject();
            }
            command.context.println(json.endArray().endObject().take());
        } else if (response.hasRequest()) {
            command.context.println("request " + submitted.getId() + " awaits approval: "
                    + RequestText.change(submitted, command.namespace()));
        } else {
            command.context.println(NO_REQUEST);
        }
        return ExitCode.OK;
    }
}
