package dev.store.cli.traffic;

import dev.store.api.v1.XdsRolloutClient;
import dev.store.api.v1.XdsRolloutResponse;
import dev.store.cli.command.Context;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The result of {@code --wait}, as text, as a JSON field and as an exit code. */
public final class RolloutReport {
    /** The report of a command that did not wait. It prints nothing. */
    public static final RolloutReport NONE = new RolloutReport(XdsRolloutResponse.getDefaultInstance(), "", "");

    private enum Result {
        ACCEPTED,
        NO_CLIENTS,
        REJECTED,
        SUPERSEDED,
        TIMEOUT,
        UNKNOWN
    }

    private final XdsRolloutResponse status;
    private final String error;
    private final String timeout;

    /**
     * Creates the report.
     *
     * @param status null if the status could not be read, for the reason in {@code error}
     * @param timeout as the user wrote it
     */
    RolloutReport(@Nullable XdsRolloutResponse status, String error, String timeout) {
        this.status = status == null ? XdsRolloutResponse.getDefaultInstance() : status;
        this.error = error;
        this.timeout = timeout;
    }

    private Result result() {
        if (!error.isEmpty()) {
            return Result.UNKNOWN;
        } else if (status.getSupersededCount() > 0) {
            return Result.SUPERSEDED;
        } else if (status.getRejected() > 0) {
            return Result.REJECTED;
        } else if (status.getPending() > 0 || status.getSilentMembersCount() > 0) {
            return Result.TIMEOUT;
        }
        return status.getAccepted() > 0 ? Result.ACCEPTED : Result.NO_CLIENTS;
    }

    /** The exit code. It is never one of those that promise that nothing was changed. */
    public int exitCode() {
        return result() == Result.ACCEPTED || result() == Result.NO_CLIENTS ? ExitCode.OK : ExitCode.NO;
    }

    /** Adds the field {@code rollout} to an open JSON object. */
    public Json addTo(Json json) {
        if (timeout.isEmpty()) {
            return json;
        }
        json.object("rollout")
                .field("result", result().name().toLowerCase(Locale.ROOT))
                .field("accepted", status.getAccepted())
                .field("rejected", status.getRejected())
                .field("pending", status.getPending())
                .field("error", error)
                .array("clients");
        for (XdsRolloutClient client : status.getClientsList()) {
            json.object()
                    .field("node", client.getNode())
                    .field("member", client.getMember())
                    .field("state", state(client))
                    .field("reason", client.getReason())
                    .array("notes");
            client.getNotesList().forEach(json::element);
            json.endArray().endObject();
        }
        json.endArray().array("silent_members");
        status.getSilentMembersList().forEach(json::element);
        json.endArray().array("superseded");
        status.getSupersededList().forEach(json::element);
        return json.endArray().endObject();
    }

    private static String state(XdsRolloutClient client) {
        return client.getState().name().replace("STATE_", "").toLowerCase(Locale.ROOT);
    }

    /** Prints a summary, and a line for each client or member that needs attention. */
    public void print(Context context) throws IOException {
        if (timeout.isEmpty()) {
            return;
        }
        List<String> lines = new ArrayList<>(List.of(summary()));
        for (XdsRolloutClient client : status.getClientsList()) {
            String name = "  " + client.getNode() + " (on " + client.getMember() + ")";
            switch (client.getState()) {
                case STATE_REJECTED -> lines.add(name + " rejected " + client.getReason());
                case STATE_PENDING -> lines.add(name + " has not replied");
                default -> {}
            }
            client.getNotesList().forEach(note -> lines.add(name + ": " + note));
        }
        status.getSilentMembersList()
                .forEach(member -> lines.add("  member " + member + " is not responding; its clients are not counted"));
        for (String line : lines) {
            context.println(ConfigText.escapeForTerminal(context, line.replace('\n', ' ')));
        }
    }

    private String summary() {
        int all = status.getAccepted() + status.getRejected() + status.getPending();
        String ofAll = " of " + all + (all == 1 ? " client" : " clients");
        return switch (result()) {
            case ACCEPTED -> "accepted by " + status.getAccepted() + ofAll;
            case NO_CLIENTS -> "no connected client uses this change";
            case REJECTED ->
                "rejected by " + status.getRejected() + ofAll + "; the change stays published until you roll it back";
            case SUPERSEDED ->
                "a newer version of " + String.join(", ", status.getSupersededList())
                        + " was published during the wait";
            case TIMEOUT ->
                "timed out after " + timeout + ": accepted by " + status.getAccepted() + ofAll
                        + "; the change stays published";
            case UNKNOWN -> "the change is published, but its rollout status is unknown: " + error;
        };
    }
}
