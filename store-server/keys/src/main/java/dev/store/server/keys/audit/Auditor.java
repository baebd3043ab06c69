package dev.store.server.keys.audit;

import com.google.protobuf.Message;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessGrpc;
import dev.store.raft.Caller;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import java.util.Set;

/** Turns the calls and denials that the authorizer reports into audit lines. Thread-safe, and never blocks on the file. */
final class Auditor implements Authorizer.DenialListener, Authorizer.AuditRecorder {
    /** The methods that check a password or a code. Their failures are written as failed logins, so they need no second line. */
    private static final Set<String> LOGINS = Set.of(
            AccessGrpc.getLoginMethod().getFullMethodName(),
            AccessGrpc.getChangePasswordMethod().getFullMethodName(),
            AccessGrpc.getFinishOidcLoginMethod().getFullMethodName(),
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
    public void denied(Caller caller, String method, StoreException reason, boolean enforced) {
        if (enforced && !LOGINS.contains(method)) {
            addDenial(AuditLine.refused(AuditLine.Event.REFUSED, caller, method, String.valueOf(reason.getMessage())));
        }
    }

    @Override
    public boolean wants(MethodPermission.AuditCategory noted) {
        return noted != MethodPermission.AuditCategory.NEVER
                && (changes || noted != MethodPermission.AuditCategory.WRITE);
    }

    @Override
    public void done(
            Caller caller, MethodPermission.AuditCategory noted, String method, Message request, long revision) {
        // Anyone may call Logout, and without a credential it does nothing.
        if (noted != MethodPermission.AuditCategory.LOGOUT || caller.credential() != 0) {
            log.add(AuditLine.done(event(noted), caller, method, request, revision));
        }
    }

    @Override
    public void failed(
            Caller caller,
            MethodPermission.AuditCategory noted,
            String method,
            Message request,
            String reason,
            boolean definite) {
        if (noted == MethodPermission.AuditCategory.LOGIN) {
            addDenial(AuditLine.refused(AuditLine.Event.LOGIN_FAILED, caller, method, reason));
        } else if (noted != MethodPermission.AuditCategory.LOGOUT) {
            log.add(AuditLine.failed(event(noted), caller, method, request, reason, definite));
        }
    }

    private void addDenial(AuditLine line) {
        if (limiter.admit(line)) {
            log.add(line);
        }
    }

    private static AuditLine.Event event(MethodPermission.AuditCategory noted) {
        return switch (noted) {
            case ADMIN_ACTION -> AuditLine.Event.ACT;
            case LOGIN -> AuditLine.Event.LOGIN;
            case LOGOUT -> AuditLine.Event.LOGOUT;
            case REVEAL -> AuditLine.Event.REVEAL;
            case WRITE, NEVER -> AuditLine.Event.CHANGE;
        };
    }
}
