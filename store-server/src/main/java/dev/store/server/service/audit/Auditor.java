package dev.store.server.service.audit;

import com.google.protobuf.Message;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessGrpc;
import dev.store.raft.Caller;
import dev.store.server.core.grpc.Gate;
import dev.store.server.core.grpc.Rule;
import java.util.Set;

/** Turns the calls and denials that the authorizer reports into audit lines. Thread-safe, and never blocks on the file. */
final class Auditor implements Gate.Observer, Gate.Recorder {
    /** The methods that check a password. Their failures are written as failed logins, so they need no second line. */
    private static final Set<String> LOGINS = Set.of(
            AccessGrpc.getLoginMethod().getFullMethodName(),
            AccessGrpc.getChangePasswordMethod().getFullMethodName(),
            "etcdserverpb.Auth/Authenticate");

    private final AuditLog log;
    private final DenialLimiter limiter;
    private final boolean changes;

    /** @param changes whether ordinary writes are recorded too */
    Auditor(AuditLog log, DenialLimiter limiter, boolean changes) {
        this.log = log;
        this.limiter = limiter;
        this.changes = changes;
    }

    @Override
    public void refused(Caller caller, String method, StoreException reason, boolean enforced) {
        if (enforced && !LOGINS.contains(method)) {
            addDenial(AuditLine.refused(AuditLine.Event.REFUSED, caller, method, String.valueOf(reason.getMessage())));
        }
    }

    @Override
    public boolean wants(Rule.Noted noted) {
        return noted != Rule.Noted.NEVER && (changes || noted != Rule.Noted.AS_CHANGE);
    }

    @Override
    public void done(Caller caller, Rule.Noted noted, String method, Message request, long revision) {
        // Anyone may call Logout, and without a credential it does nothing.
        if (noted != Rule.Noted.AS_LOGOUT || caller.credential() != 0) {
            log.add(AuditLine.done(event(noted), caller, method, request, revision));
        }
    }

    @Override
    public void failed(
            Caller caller, Rule.Noted noted, String method, Message request, String reason, boolean definite) {
        if (noted == Rule.Noted.AS_LOGIN) {
            addDenial(AuditLine.refused(AuditLine.Event.LOGIN_FAILED, caller, method, reason));
        } else if (noted != Rule.Noted.AS_LOGOUT) {
            log.add(AuditLine.failed(event(noted), caller, method, request, reason, definite));
        }
    }

    private void addDenial(AuditLine line) {
        if (limiter.admit(line)) {
            log.add(line);
        }
    }

    private static AuditLine.Event event(Rule.Noted noted) {
        return switch (noted) {
            case AS_ACT -> AuditLine.Event.ACT;
            case AS_LOGIN -> AuditLine.Event.LOGIN;
            case AS_LOGOUT -> AuditLine.Event.LOGOUT;
            case AS_CHANGE, NEVER -> AuditLine.Event.CHANGE;
        };
    }
}
