package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.Demand;
import dev.store.raft.access.Rights;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.GrantLease;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Decides whether a command may be applied, by the rights at its place in the log: whoever lost a right before changes nothing
 * with a command that was sent earlier.
 */
final class AccessCheck {
    private static final Demand MANAGE_CLUSTER =
            Demand.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE);

    private final LeaseTable leases;
    private final Function<LeaseState, List<ByteString>> keysOn;
    private final LeaseTrust trust;
    private final long nowMs;

    /**
     * @param keysOn the keys on a lease, with the changes of the entry so far
     * @param nowMs time of the entry
     */
    AccessCheck(LeaseTable leases, Function<LeaseState, List<ByteString>> keysOn, LeaseTrust trust, long nowMs) {
        this.leases = leases;
        this.keysOn = keysOn;
        this.trust = trust;
        this.nowMs = nowMs;
    }

    /** Fails unless a command is allowed. */
    void demand(AccessTable table, Command command, Scope scope) {
        String principal = command.getPrincipal();
        if (table.mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            return;
        }
        if (principal.startsWith(AccessTable.SYSTEM_PREFIX)) {
            forgetWhoAttached(command, scope);
            return;
        }
        long credential = command.getCredential();
        if (credential != 0 && !table.credentials().isValid(credential, principal, nowMs)) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED,
                    "the token of \"" + principal
                            + "\" was revoked or has expired (expected: a valid one; log in again)");
        }
        Rights rights = table.rights(principal);
        Asked asked = new Asked(table, principal, rights);
        CommandDemands demands = new CommandDemands(scope, asked);
        for (GrantLease ignored : command.getGrantsList()) {
            rights.demandLeases(scope.namespace());
        }
        switch (command.getKindCase()) {
            case PUT -> demands.put(command.getPut());
            case DELETE -> demands.delete(command.getDelete());
            case TXN -> demands.txn(command.getTxn());
            case COMPACT -> rights.demand(MANAGE_CLUSTER);
            case GRANT_LEASE, RENEW_LEASES -> rights.demandLeases(scope.namespace());
            case REVOKE_LEASE -> asked.end(command.getRevokeLease().getLeaseId());
            case CHECKPOINT_LEASES, EXPIRE_LEASES ->
                throw new StoreException(
                        ErrorCode.PERMISSION_DENIED,
                        "only members say how long leases live (expected: another request)");
            case KIND_NOT_SET -> {}
        }
        command.getRevokesList().forEach(asked::end);
    }

    /** A member's job may attach what others may not change: members that remember more must not decide otherwise. */
    private void forgetWhoAttached(Command command, Scope scope) {
        CommandDemands demands = new CommandDemands(scope, new CommandDemands.Judge() {
            @Override
            public void demand(Demand demand) {
                // Members may do everything.
            }

            @Override
            public void attach(long leaseId) {
                trust.unknown(leaseId);
            }
        });
        if (command.hasPut()) {
            demands.put(command.getPut());
        } else if (command.hasTxn()) {
            demands.txn(command.getTxn());
        }
    }

    /** What one command asks for. */
    private final class Asked implements CommandDemands.Judge {
        private final AccessTable table;
        private final String principal;
        private final Rights rights;

        Asked(AccessTable table, String principal, Rights rights) {
            this.table = table;
            this.principal = principal;
            this.rights = rights;
        }

        @Override
        public void demand(Demand demand) {
            rights.demand(demand);
        }

        /** Its keys would end together with those that are there: who may not change these could keep others from ending them. */
        @Override
        public void attach(long leaseId) {
            LeaseState lease = leases.get(leaseId);
            if (lease == null) {
                // The command may grant it, under a number that an earlier lease had.
                trust.unknown(leaseId);
            } else if (!trust.isLast(leaseId, principal, table)) {
                end(leaseId);
                trust.attaches(leaseId, principal);
            }
        }

        /** Ends a lease, and so all keys on it. */
        void end(long leaseId) {
            LeaseState lease = leases.get(leaseId);
            if (lease == null) {
                return;
            }
            rights.demandLeases(lease.namespace());
            OnLease onLease = new OnLease(leaseId, principal, rights);
            for (ByteString key : keysOn.apply(lease)) {
                CommandDemands.end(key, onLease);
            }
        }
    }

    /**
     * Judges what ends with a lease. Whoever may not change it may perhaps not know of it either, so that nobody is told what it is.
     */
    private record OnLease(long leaseId, String principal, Rights rights) implements CommandDemands.Judge {
        @Override
        public void demand(Demand demand) {
            if (!rights.allows(demand)) {
                String who = principal.isEmpty() ? "an anonymous caller" : PrintableText.of(principal);
                throw new StoreException(
                        ErrorCode.PERMISSION_DENIED,
                        who + " may not change all that is on lease " + leaseId + " (expected: a lease of its own)",
                        Map.of("principal", principal.isEmpty() ? AccessTable.ANONYMOUS : principal),
                        null);
            }
        }

        @Override
        public void attach(long other) {
            // Nothing is attached where something ends.
        }
    }
}
