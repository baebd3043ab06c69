package dev.store.raft.access;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.raft.v1.Command;

/**
 * Decides whether a change of users, roles, tokens or the mode would lock every administrator out. Deterministic.
 *
 * <p>The replicated state cannot show whether a certificate or a JWT exists for a user without a password. So an
 * administrator counts only if it has a password, is a token that never expires, or has just authenticated by
 * certificate or JWT to make this change.
 */
public final class LastAdministrator {
    private static final RequiredPermission ADMINISTER =
            RequiredPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_WRITE);

    private LastAdministrator() {}

    /**
     * Whether a command would lock every administrator out. In a cluster that already has no such administrator, the
     * steps of a recovery must still be allowed.
     */
    public static boolean isLostBy(Command command, AccessTable before, AccessTable after) {
        if (after.mode() != AccessMode.ACCESS_MODE_ENFORCE || exists(after, command)) {
            return false;
        }
        return before.mode() != AccessMode.ACCESS_MODE_ENFORCE
                || exists(before, command)
                || (before.hasAdministrator() && !after.hasAdministrator());
    }

    private static boolean exists(AccessTable table, Command command) {
        return isAuthenticatedAdministrator(command, table)
                || table.users().entrySet().stream()
                        .anyMatch(user -> !user.getKey().equals(AccessTable.ANONYMOUS)
                                && !user.getValue().getPasswordHash().isEmpty()
                                && table.permissions(user.getKey()).allows(ADMINISTER))
                || table.tokens().entrySet().stream()
                        .anyMatch(token -> token.getValue().getExpiresAtMs() == 0
                                && table.permissions(AccessTable.TOKEN_PREFIX + token.getKey())
                                        .allows(ADMINISTER));
    }

    /** A caller with a name but no stored credential has authenticated by certificate or JWT. */
    private static boolean isAuthenticatedAdministrator(Command command, AccessTable table) {
        String principal = command.getPrincipal();
        return command.getCredential() == 0
                && !principal.isEmpty()
                && !principal.equals(AccessTable.ANONYMOUS)
                && !principal.startsWith(AccessTable.SYSTEM_PREFIX)
                && table.permissions(principal, command.getRolesList()).allows(ADMINISTER);
    }
}
