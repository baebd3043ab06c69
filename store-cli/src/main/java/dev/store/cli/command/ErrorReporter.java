package dev.store.cli.command;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.tls.TlsTrouble;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import java.io.IOException;

/** Runs a command and converts its exceptions into an error message, a hint and an exit code. */
public final class ErrorReporter {
    private ErrorReporter() {}

    /** The body of a command. */
    public interface Action {
        /** Runs the command and returns its exit code. */
        public int run() throws IOException;
    }

    public static int run(Context context, boolean json, Action action) {
        int code;
        try {
            code = action.run();
        } catch (StoreException e) {
            code = report(context, json, e);
        } catch (IllegalArgumentException e) {
            code = report(context, json, "INVALID_ARGUMENT", message(e), "", ExitCode.USAGE);
        } catch (LocalFailure e) {
            code = report(context, json, e.reason(), message(e), e.hint(), e.exitCode());
        } catch (IOException e) {
            if (isBrokenPipe(e)) {
                return ExitCode.OK;
            }
            code = report(context, json, "LOCAL_FAILURE", message(e), "", ExitCode.FAILED);
        }
        try {
            context.out().flush();
        } catch (IOException e) {
            return isBrokenPipe(e) ? code : report(context, json, "LOCAL_FAILURE", message(e), "", ExitCode.FAILED);
        }
        return code;
    }

    /** Returns whether the reader closed the pipe, as in {@code store range | head}. That is not an error. */
    private static boolean isBrokenPipe(IOException e) {
        return String.valueOf(e.getMessage()).contains("Broken pipe");
    }

    static int report(Context context, boolean json, StoreException e) {
        return report(context, json, e.code().name(), message(e), hint(e), ExitCode.of(e.code()));
    }

    public static int report(Context context, boolean json, String reason, String message, String hint, int exitCode) {
        if (json) {
            Json document = new Json();
            document.object().object("error").field("code", reason).field("message", message);
            if (!hint.isEmpty()) {
                document.field("hint", hint);
            }
            document.field("exit_code", exitCode).endObject().endObject();
            context.err().println(document.take());
        } else {
            context.err().println("store: " + message);
            if (!hint.isEmpty()) {
                context.err().println("  " + hint);
            }
        }
        context.err().flush();
        return exitCode;
    }

    private static String message(Exception e) {
        String message = e.getMessage();
        return message == null ? e.toString() : message;
    }

    private static String hint(StoreException e) {
        if (e.details().containsKey(TlsTrouble.DETAIL)) {
            return "Check --ca (the cluster's CA file), --server-name (the name in its certificates), and"
                    + " --cert and --key (your client certificate).";
        }
        ErrorCode code = e.code();
        return switch (code) {
            case UNREACHABLE ->
                "Start a local cluster with `store cluster start`, or specify your members with"
                        + " --endpoints or STORE_ENDPOINTS.";
            case OVERLOADED ->
                "Nothing was changed. The member is overloaded: retry later, or choose another member"
                        + " with --endpoints.";
            case NO_LEADER, NOT_READY, REVISION_NOT_REACHED ->
                "master key".equals(e.details().get("reason"))
                        ? "Nothing was changed. `store status` names the members that lack the master key."
                        : "Nothing was changed. Check the members with `store status`; a majority of them must be running.";
            case NO_SPACE -> "Enlarge the disks, or delete keys and then run `store compact REVISION --physical`.";
            case MEMBERSHIP_BUSY, LEARNER_NOT_READY -> "Nothing was changed. Retry later.";
            case DEADLINE_EXCEEDED, CONNECTION_LOST -> "Check the members with `store status`, or increase --timeout.";
            case OUTCOME_UNKNOWN, STALE_OPERATION, INTERNAL ->
                "The write may or may not have taken effect. Check before you retry.";
            case COMPACTED -> {
                String revision = e.details().get("compact_revision");
                yield revision == null
                        ? "Older revisions have been compacted; read the current revision and continue" + " from there."
                        : "Revisions below " + revision + " have been compacted; use " + revision + " or a later one.";
            }
            case FUTURE_REVISION -> {
                String revision = e.details().get("current_revision");
                yield revision == null ? "" : "The current revision is " + revision + ".";
            }
            case UNAUTHENTICATED ->
                "Log in with `store login USER`, or authenticate with --token, or with --cert and --key.";
            case PERMISSION_DENIED ->
                "`store whoami` shows your identity and permissions. To switch users, run `store login USER`.";
            case APPROVAL_REQUIRED ->
                "Repeat the command with --request, if it has that flag. In an emergency, --override REASON skips the approval.";
            case PROVIDER_UNAVAILABLE -> "Retry later. If it persists, tell the operator of the cluster.";
            case LAST_ADMINISTRATOR ->
                "First assign the role administrator to a user with a password, using `store user grant`.";
            case RESULT_TOO_LARGE -> "Request less data, for example with --limit or a longer prefix.";
            default -> "";
        };
    }
}
