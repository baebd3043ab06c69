package dev.store.server.nacos;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.auth.Authorizer;

/** The permission under which a client keeps a subscription or a registration. Its request is long over, so it is checked again and again. */
record Permit(Caller caller, RequiredPermission required) {
    /** The check also counts as a use of the caller's login, which keeps a shared one from expiring. */
    boolean holds(Authorizer authorizer) {
        return (authorizer.isValid(caller) || authorizer.table().mode() != AccessMode.ACCESS_MODE_ENFORCE)
                && authorizer.permissions(caller).allows(required);
    }

    static StoreException lost() {
        return new StoreException(
                ErrorCode.PERMISSION_DENIED, "the client has lost its login or a permission; connect again");
    }
}
