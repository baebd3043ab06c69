package dev.store.server.discovery.registry;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ServicePolicy;
import dev.store.raft.Caller;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.kernel.records.RecordCommand;
import org.jspecify.annotations.Nullable;

/**
 * The conditions for deleting a service. A service without local instances looks unused, but its callers may be served by its
 * failover targets, and an empty standby may get instances before it is needed.
 */
final class ServiceDeletion {
    private ServiceDeletion() {}

    static void requireNoFailover(@Nullable ServiceSnapshot service) {
        if (service == null) {
            return;
        }
        ServicePolicy policy = service.policy();
        if (policy.getFailoverCount() > 0) {
            throw inUse(
                    service.name(),
                    "fails over to " + String.join(", ", policy.getFailoverList()) + ", which its callers would lose",
                    "failover");
        }
        if (policy.getStandbyForCount() > 0) {
            throw inUse(
                    service.name(),
                    "is the standby of " + String.join(", ", policy.getStandbyForList()) + ", which would lose it",
                    "standby-for");
        }
    }

    private static StoreException inUse(String service, String harm, String setting) {
        return new StoreException(
                ErrorCode.SERVICE_IN_USE,
                "service: " + service + " " + harm + "; to delete it, first run \"store service policy " + service
                        + " --unset " + setting + "\"");
    }

    /** Deletes the service, unless it has instances or a policy that is newer than the revision that was checked. */
    static RecordCommand command(Caller caller, String service, long checkedRevision) {
        return RecordCommand.by(caller)
                .whenNoneStartsWith(InstanceKey.instanceRecords(service))
                .whenNotPutAfter(InstanceKey.serviceRecord(service), checkedRevision)
                .delete(InstanceKey.serviceRecord(service));
    }

    static StoreException conflict(String service) {
        return new StoreException(
                ErrorCode.SERVICE_IN_USE,
                "service: " + service + " has instances, or has just changed (expected: none; deregister them first)");
    }
}
