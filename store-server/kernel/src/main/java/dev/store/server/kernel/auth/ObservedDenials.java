package dev.store.server.kernel.auth;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.Failure;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.SequencedMap;

/**
 * Reports the commands that the state machine allowed only because access control is in {@code observe} mode, and not
 * enforced. An example is a put on another team's lease.
 *
 * <p>The state machine repeats the checks that the {@link Authorizer} made when the request arrived. A denial with the
 * same message as one that the authorizer has just reported is therefore not counted again.
 */
public final class ObservedDenials {
    /** Reports name the kind of the command after this prefix, because a command does not know its gRPC method. */
    private static final String METHOD = "apply/";

    private static final Duration RECENT = Duration.ofSeconds(30);
    private static final int MAX_RECENT = 1_024;

    private final Authorizer authorizer;

    /** When the authorizer last reported each message, oldest first. Guarded by this. */
    private final SequencedMap<String, Long> reported = new LinkedHashMap<>();

    private ObservedDenials(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /** Starts counting, logging and auditing the denials of the commands that this member proposes. */
    public static void connect(Replica replica, Authorizer authorizer) {
        ObservedDenials denials = new ObservedDenials(authorizer);
        authorizer.add((Authorizer.DenialListener) (caller, method, reason, enforced) -> {
            if (!enforced && !method.startsWith(METHOD)) {
                denials.remember(String.valueOf(reason.getMessage()));
            }
        });
        replica.onObservedDenial(denials::report);
    }

    private void report(Command command, Failure denial) {
        if (!wasReported(denial.getMessage())) {
            authorizer.reportDenial(
                    Caller.anonymous("", "")
                            .in(command.getNamespace())
                            .as(command.getPrincipal(), command.getCredential()),
                    METHOD + command.getKindCase().name().toLowerCase(Locale.ROOT),
                    new StoreException(
                            ErrorCode.valueOf(denial.getCode()), denial.getMessage(), denial.getDetailsMap(), null),
                    false);
        }
    }

    private synchronized void remember(String message) {
        reported.remove(message);
        reported.put(message, System.nanoTime());
        if (reported.size() > MAX_RECENT) {
            reported.pollFirstEntry();
        }
    }

    private synchronized boolean wasReported(String message) {
        Long at = reported.get(message);
        return at != null && System.nanoTime() - at < RECENT.toNanos();
    }
}
