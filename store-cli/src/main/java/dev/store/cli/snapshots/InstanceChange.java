package dev.store.cli.snapshots;

import dev.store.api.v1.Check;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HttpHeader;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.api.v1.UpdateInstanceRequest;
import java.util.List;

/**
 * One service instance in the cluster and in the backup. A side that lacks it has {@link #ABSENT}.
 *
 * @param wanted has the instance's own weight, whereas {@code present} shows the operator's
 */
record InstanceChange(InstanceState present, InstanceState wanted) {

    static final InstanceState ABSENT = InstanceState.getDefaultInstance();

    static InstanceRef ref(InstanceState state) {
        Instance instance = state.getInstance();
        return InstanceRef.newBuilder()
                .setService(instance.getService())
                .setNode(instance.getNode())
                .setId(instance.getId())
                .build();
    }

    /** Whether a running program maintains the instance: by heartbeats, as the mirror of a znode, or as the Kubernetes sync. */
    static boolean isMaintained(InstanceState state) {
        Instance instance = state.getInstance();
        return instance.getTtlMs() > 0
                || instance.containsAdapterFields("zookeeper.checksum")
                || instance.getNode().equals(instance.getMetadataMap().get("kubernetes-cluster"));
    }

    InstanceRef ref() {
        return ref(wanted.hasInstance() ? wanted : present);
    }

    String name() {
        InstanceRef ref = ref();
        return ref.getService() + "/" + ref.getNode() + "/" + ref.getId();
    }

    /** The fields that differ, given that both sides have the instance. */
    List<String> differences() {
        if (present.getModRevision() == wanted.getModRevision()
                && present.getRegisteredAtMs() == wanted.getRegisteredAtMs()) {
            return List.of();
        }
        Instance.Builder visible = wanted.getInstance().toBuilder();
        if (wanted.getOverride().getWeight() != 0) {
            visible.setWeight(wanted.getOverride().getWeight());
        }
        visible.getChecksBuilderList().stream()
                .filter(Check.Builder::hasHttp)
                .forEach(check -> check.getHttpBuilder()
                        .clearBody()
                        .getHeadersBuilderList()
                        .forEach(HttpHeader.Builder::clearValue));
        Instance live = present.getDrainedByNode()
                ? present.getInstance().toBuilder().clearDraining().build()
                : present.getInstance();
        List<String> fields = PlanListing.differingFields(live, visible.build());
        if (!present.getOverride().equals(wanted.getOverride())) {
            fields.add("the operator's settings");
        }
        if (!visible.getChecksList().equals(wanted.getInstance().getChecksList())) {
            fields.add("perhaps the headers or the body of a check, which cannot be read");
        }
        return fields;
    }

    void write(RestoreWriter writer, String namespace) {
        if (!wanted.hasInstance()) {
            writer.send(
                    DiscoveryGrpc.getDeregisterMethod(),
                    id -> DeregisterRequest.newBuilder()
                            .setNamespace(namespace)
                            .setOperation(id)
                            .setRef(ref())
                            .build());
            return;
        }
        RegisterRequest.Builder registration = RegisterRequest.newBuilder()
                .setNamespace(namespace)
                .setInstance(wanted.getInstance())
                .setIfModRevision(present.getModRevision())
                .setOverrideDraining(wanted.getOverride().getDraining())
                // The health of an existing instance is newer than the backup's.
                .addAllResults(present.hasInstance() ? List.of() : wanted.getChecksList());
        RegisterResponse registered = writer.send(
                DiscoveryGrpc.getRegisterMethod(),
                id -> registration.setOperation(id).build());
        int weight = wanted.getOverride().getWeight();
        if (registered.getOverride().getWeight() != weight) {
            UpdateInstanceRequest.Builder update =
                    UpdateInstanceRequest.newBuilder().setNamespace(namespace).setRef(ref());
            if (weight == 0) {
                update.setResetWeight(true);
            } else {
                update.setWeight(weight);
            }
            writer.send(
                    DiscoveryGrpc.getUpdateInstanceMethod(),
                    id -> update.setOperation(id).build());
        }
    }
}
