package dev.store.raft.keyspace.apply;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.OperationId;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.Owner;
import dev.store.raft.v1.Command;
import org.jspecify.annotations.Nullable;

/**
 * The operation id under which the result of a command is stored for deduplication, and the owner of that id. An
 * operation id is the idempotency key of a write: a client id and a sequence number.
 *
 * <p>A client id belongs to the principal that used it first. While access control is enforced, another principal that
 * names the same client id gets a private one, derived from both. Neither principal sees the other's responses or moves
 * the other's acknowledged sequence number, and each keeps exactly-once semantics.
 *
 * @param owner null leaves the owner of the client id as it is
 */
record OperationClaim(OperationId operation, @Nullable Owner owner) {
    /** The claim of a command under rules that {@linkplain dev.store.raft.keyspace.ApplyRules#hasOwners have owners}. */
    static OperationClaim of(Command command, AccessTable table, SessionTable sessions) {
        OperationId named = command.getOperation();
        String principal = command.getPrincipal();
        if (!AccessCheck.canOwn(principal, table)) {
            return new OperationClaim(named, null);
        }
        // The private id comes first: a retry must find its response even if the named id has become free meanwhile.
        long privateId = privateId(principal, named.getClientId());
        if (isOwnedBy(sessions.owner(privateId), principal)) {
            return new OperationClaim(named.toBuilder().setClientId(privateId).build(), null);
        }
        Owner present = sessions.owner(named.getClientId());
        if (isOwnedBy(present, principal)) {
            return new OperationClaim(named, null);
        }
        Owner caller = Owner.of(principal, table.permissions(principal, command.getRolesList()));
        if (present == null || table.mode() != AccessMode.ACCESS_MODE_ENFORCE || present.isSucceededBy(caller, table)) {
            return new OperationClaim(named, caller);
        }
        if (sessions.contains(privateId)) {
            throw new StoreException(
                    ErrorCode.PERMISSION_DENIED,
                    "operation.client_id: " + Long.toUnsignedString(named.getClientId())
                            + " belongs to another caller (expected: a new random id)");
        }
        return new OperationClaim(named.toBuilder().setClientId(privateId).build(), caller);
    }

    private static boolean isOwnedBy(@Nullable Owner owner, String principal) {
        return owner != null && owner.principal().equals(principal);
    }

    /** Part of the stored format. A collision is harmless, because the owner of the id is checked. */
    private static long privateId(String principal, long clientId) {
        long hash = Hashes.mix(clientId, principal.length());
        for (int i = 0; i < principal.length(); i++) {
            hash = Hashes.mix(hash, principal.charAt(i));
        }
        return hash;
    }
}
