package dev.store.cli.call;

import io.grpc.MethodDescriptor;
import java.util.Set;

/** The effect of a call, which determines whether it may be retried after an unknown outcome. */
enum Effect {
    /** A read, which is always safe to retry. */
    READ,
    /** A write that carries an operation id, or that changes nothing when it is repeated. */
    IDEMPOTENT_WRITE,
    /** A write that a retry would apply again, or would report as failed. Every method that is not listed here is one. */
    WRITE;

    static final Set<String> READS = names("""
            Access/AccessStatus Access/CheckAccess Access/ListOidcProviders Access/ListRoles Access/ListTokens
            Access/ListUsers Access/Login Access/RevokeOidcLogin Access/StartOidcLogin Access/WhoAmI
            Cluster/Members
            Config/Acknowledge Config/Browse Config/Diff Config/Get Config/History Config/List Config/ListGrays
            Config/GetRelease Config/ListReleases
            Config/ListSchemas Config/Plan Config/Receipts Config/References Config/Search Config/Validate
            Discovery/ListServices Discovery/Resolve
            Events/List Events/Watch
            Gateway/Explain Gateway/Get
            Imports/Check Imports/ListWrites Imports/ListZnodes
            KV/Get KV/Range
            Lease/List Lease/PreviewRevoke Lease/TimeToLive
            Locks/DescribeLock Locks/ListLocks
            Maintenance/Diagnose Maintenance/Hash Maintenance/Snapshot Maintenance/Status
            Quotas/ListQuotas
            Regions/Status
            Review/Get Review/List Review/ListRules Review/Preview
            Setup/Export Setup/Plan
            Traffic/DescribeService Traffic/Explain Traffic/Get Traffic/Subscribers
            Xds/Bootstrap Xds/Dump Xds/ListClients Xds/Rollout
            Znodes/Get
            """);
    static final Set<String> IDEMPOTENT_WRITES = names("""
            Config/AbortGray Config/Apply Config/DecideRelease Config/Delete Config/DeleteSchema Config/PromoteGray Config/Publish
            Config/Purge Config/Rollback Config/RotateKey Config/SetRetention Config/SetSchema Config/StartGray
            Discovery/Deregister Discovery/ForgetService Discovery/Register Discovery/SetPolicy Discovery/UpdateCheck
            Discovery/UpdateInstance
            Imports/Write
            KV/Compact KV/Delete KV/Put KV/Txn
            Lease/Grant Lease/Revoke
            Namespaces/Delete
            Quotas/SetQuota
            Regions/Evacuate Regions/Import Regions/Pause Regions/SetLink
            Review/Approve Review/DeleteRule Review/Reject Review/SetRule Review/Submit
            Setup/Apply
            """);

    static Effect of(MethodDescriptor<?, ?> method) {
        String name =
                method.getFullMethodName().substring(method.getFullMethodName().lastIndexOf('.') + 1);
        return method.isSafe() || READS.contains(name)
                ? READ
                : IDEMPOTENT_WRITES.contains(name) ? IDEMPOTENT_WRITE : WRITE;
    }

    /** Avoids regular expressions, which a one-shot command need not load. */
    private static Set<String> names(String table) {
        return Set.of(table.replace('\n', ' ').split(" "));
    }
}
