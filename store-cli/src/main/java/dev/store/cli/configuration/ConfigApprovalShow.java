package dev.store.cli.configuration;

import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ReviewDiff;
import dev.store.api.v1.ReviewGetRequest;
import dev.store.api.v1.ReviewGetResponse;
import dev.store.api.v1.ReviewGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config approval show} command: show a change request with its diff. */
@Command(name = "show", header = "Show a change request with its diff.")
final class ConfigApprovalShow extends CallCommand {
    @Parameters(
            index = "0",
            paramLabel = "ID",
            description = "The number of the request, or its last digits, as in ..100.")
    String id = "";

    @Option(
            names = "--reveal",
            order = 1,
            description = "Also show the diffs of secret entries. Needs the action reveal, and is audited.")
    boolean reveal;

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigApprovalShow(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ReviewGetResponse response = client.unary(
                ReviewGrpc.getGetMethod(),
                ReviewGetRequest.newBuilder()
                        .setNamespace(namespace())
                        .setRead(read.options())
                        .setId(ShortNumbers.request(client, namespace(), id))
                        .setReveal(reveal)
                        .build());
        if (json()) {
            context.println(json(response));
        } else {
            print(response);
        }
        return ExitCode.OK;
    }

    private void print(ReviewGetResponse response) throws IOException {
        ChangeRequest request = response.getRequest();
        line("request " + request.getId() + ", " + RequestText.state(request) + ": "
                + RequestText.change(request, namespace()));
        line(event(
                "submitted",
                RequestText.person(request.getRequester(), request.getRequesterName()),
                request.getSubmittedAtMs(),
                request.getComment()));
        if (!request.getClosedBy().isEmpty()) {
            line(event(
                    RequestText.state(request),
                    RequestText.person(request.getClosedBy(), request.getClosedByName()),
                    request.getClosedAtMs(),
                    request.getClosingComment()));
        }
        for (ReviewDiff diff : response.getDiffsList()) {
            context.println("");
            line(diff.getTarget());
            for (String detail : diff.getDetailsList()) {
                line("  " + detail);
            }
            if (diff.getMasked()) {
                line("  The content is secret. To see the diff, add --reveal.");
            }
            ConfigText.printDiff(context, diff.getUnified());
        }
        // The warnings belong to the request, so they stay with the diff when it is piped into a pager.
        for (String warning : response.getWarningsList()) {
            line("warning: " + warning);
        }
        if (request.getState() == ChangeRequest.State.STATE_STALE) {
            line("warning: " + response.getCannotApprove());
        }
    }

    private static String event(String what, String principal, long atMs, String comment) {
        return what + " by " + principal + " at " + Text.time(atMs) + (comment.isEmpty() ? "" : ": " + comment);
    }

    /** Prints the requester's text on one line, so that it cannot imitate a diff. */
    private void line(String text) throws IOException {
        context.println(text.replaceAll("\\p{Cc}", " "));
    }

    private static String json(ReviewGetResponse response) {
        Json json =
                RequestText.fields(new Json().object(), response.getRequest()).array("diffs");
        for (ReviewDiff diff : response.getDiffsList()) {
            json.object()
                    .field("target", diff.getTarget())
                    .field("diff", diff.getUnified())
                    .field("masked", diff.getMasked())
                    .array("details");
            diff.getDetailsList().forEach(json::element);
            json.endArray().endObject();
        }
        json.endArray().array("warnings");
        response.getWarningsList().forEach(json::element);
        return json.endArray()
                .field("cannot_approve", response.getCannotApprove())
                .endObject()
                .take();
    }
}
