package dev.store.server.discovery.failover;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.api.v1.SubsetFailover;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.discovery.regions.FailoverTargets;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.request.InstanceRequests;
import dev.store.server.discovery.view.FailoverMoves;
import dev.store.server.keys.setup.ItemId;
import dev.store.server.keys.setup.SetupDraft;
import dev.store.server.keys.setup.SetupPart;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** The service policies of the setup. */
public record PolicySetup(FailoverTargets targets) implements SetupPart {
    @Override
    public SetupKind kind() {
        return SetupKind.SETUP_KIND_POLICY;
    }

    @Override
    public RecordKind recordKind() {
        return RecordKind.SERVICE;
    }

    @Override
    public SetupItem item(String namespace, ByteString key, ByteString value) throws InvalidProtocolBufferException {
        return item(
                namespace,
                RecordKey.parts(key, 1).getFirst(),
                ServiceRecord.parseFrom(value).getPolicy());
    }

    /** Leaves out this region, so that the same list of regions can be applied to each of them. */
    private SetupItem item(String namespace, String service, ServicePolicy policy) {
        ServicePolicy.Builder canonical = withFailover(
                policy,
                policy.getFailoverList().stream()
                        .filter(target -> target.isEmpty()
                                || !target.equals(targets.regions().own()))
                        .toList());
        canonical.clearStandbyFor().addAllStandbyFor(new TreeSet<>(policy.getStandbyForList()));
        if (policy.getOutliers().equals(OutlierPolicy.getDefaultInstance())) {
            canonical.clearOutliers();
        }
        return SetupItem.newBuilder()
                .setNamespace(namespace)
                .setName(service)
                .setPolicy(canonical)
                .build();
    }

    private static ServicePolicy.Builder withFailover(ServicePolicy policy, List<String> failover) {
        return policy.toBuilder().clearFailover().addAllFailover(failover);
    }

    @Override
    public SetupItem canonical(SetupItem wanted) {
        SetupItem item =
                item(wanted.getNamespace(), InstanceRequests.name("service", wanted.getName()), wanted.getPolicy());
        InstanceRequests.policy(item.getPolicy());
        new FailoverPolicies(targets).check(item.getNamespace(), item.getName(), item.getPolicy());
        return item;
    }

    @Override
    public boolean isBlank(SetupItem item) {
        return item.getPolicy().equals(ServicePolicy.getDefaultInstance());
    }

    @Override
    public SetupItem exported(SetupItem stored) {
        List<String> failover = new ArrayList<>(stored.getPolicy().getFailoverList());
        int standbys = (int) failover.stream()
                .takeWhile(target -> RegionNames.standby(target) != null)
                .count();
        if (standbys < failover.size() && !targets.regions().own().isEmpty()) {
            failover.add(standbys, targets.regions().own());
        }
        return stored.toBuilder()
                .setPolicy(withFailover(stored.getPolicy(), failover))
                .build();
    }

    @Override
    public void requireRead(PermissionSet permissions, String namespace, String name) {
        permissions.require(RequiredPermission.read(
                AccessKind.ACCESS_KIND_SERVICES, namespace, name.isEmpty() ? NameRange.ALL : NameRange.of(name)));
    }

    @Override
    public List<RequiredPermission> toMake(SetupChange change) {
        ItemId id = ItemId.of(change);
        return List.of(
                RequiredPermission.manage(AccessKind.ACCESS_KIND_SERVICES, id.namespace(), NameRange.of(id.name())));
    }

    @Override
    public void write(SetupDraft draft, List<SetupChange> changes) {
        for (SetupChange change : changes) {
            ItemId id = ItemId.of(change);
            ServicePolicy policy = change.getAfter().getPolicy();
            ServiceFailover active = draft.record(id, ServiceRecord.parser()).getFailover();
            draft.command()
                    .put(
                            key(id),
                            isBlank(change.getAfter())
                                    ? ServiceRecord.getDefaultInstance()
                                    : FailoverController.record(policy, active));
            requireKeepsTargetsInUse(draft, change, active);
            List<String> doubtful = policy.getFailoverList().stream()
                    .filter(target -> !agrees(draft, target, id))
                    .toList();
            draft.warn(targets.problems(
                    id.namespace(), id.name(), withFailover(policy, doubtful).build()));
        }
    }

    /** A pipeline applies a file without knowing of an incident, so it must not take the callers' instances away. */
    private static void requireKeepsTargetsInUse(SetupDraft draft, SetupChange change, ServiceFailover active) {
        ItemId id = ItemId.of(change);
        ServicePolicy policy = change.getAfter().getPolicy();
        for (SubsetFailover move : FailoverMoves.of(active).values()) {
            if (!move.getTarget().isEmpty() && !policy.getFailoverList().contains(move.getTarget())) {
                throw inUse(id, id.name(), move.getTarget(), "failover");
            }
        }
        for (String other : change.getBefore().getPolicy().getStandbyForList()) {
            ServiceFailover theirs = draft.record(new ItemId(id.kind(), id.namespace(), other), ServiceRecord.parser())
                    .getFailover();
            if (!policy.getStandbyForList().contains(other)
                    && FailoverMoves.of(theirs).values().stream()
                            .anyMatch(move -> id.name().equals(RegionNames.standby(move.getTarget())))) {
                throw inUse(id, other, id.name(), "standby-for");
            }
        }
    }

    private static StoreException inUse(ItemId id, String service, String target, String setting) {
        return new StoreException(
                ErrorCode.UNSAFE_CHANGE,
                id + ": the callers of " + service + " get the instances of " + target
                        + " now, and would lose them; wait until they have returned," + " or change the option --"
                        + setting + " with \"store service policy " + id.name() + " -n " + id.namespace() + "\"");
    }

    /** Whether the target is a standby that accepts the service once the plan is applied. */
    private static boolean agrees(SetupDraft draft, String target, ItemId service) {
        String standby = RegionNames.standby(target);
        return standby != null
                && draft.after(new ItemId(service.kind(), service.namespace(), standby))
                        .filter(other -> other.getPolicy().getStandbyForList().contains(service.name()))
                        .isPresent();
    }
}
