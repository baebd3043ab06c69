package dev.store.server.discovery.registry;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.Instance;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.raft.Caller;
import dev.store.raft.v1.InstanceRecord;
import dev.store.raft.v1.OverrideRecord;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.OverrideTable;
import dev.store.server.kernel.records.RecordCommand;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a registry command that concerns an operator's drain and weight.
 *
 * <p>The settings have a record of their own, which outlasts the instance. Every write of the instance merges them into
 * it, so readers and adapters need not know them. The write is conditional on that record, which changes rarely. A member
 * whose view lags therefore cannot undo a drain, and concurrent registrations still do not conflict.
 */
final class OverrideEdit {
    /** The interfaces whose clients cannot be told apart. A write that such an adapter makes on its own has an operation id. */
    private static final Set<String> ADAPTERS = Set.of("consul", "eureka", "nacos");

    private final Caller caller;
    private final InstanceKey key;
    private final OverrideTable table;
    private final OverrideTable.Row stored;
    private final OverrideRecord.Builder next;
    private @Nullable Consumer<RecordCommand> move;

    OverrideEdit(Caller caller, InstanceKey key, OverrideTable table) {
        this.caller = caller;
        this.key = key;
        this.table = table;
        this.stored = table.get(caller.namespace(), key);
        this.next = stored.value().toBuilder();
    }

    /** Takes over the settings of the same process under an earlier name. */
    void moveFrom(InstanceKey earlier) {
        OverrideTable.Row row = table.get(caller.namespace(), earlier);
        next.mergeFrom(row.value());
        move = command ->
                command.whenModifiedAt(earlier.overrideRecord(), row.revision()).delete(earlier.overrideRecord());
    }

    /** Starts or ends the operator's drain. The reason is in the metadata of the instance. */
    void drain(boolean draining, Instance instance) {
        next.getSettingsBuilder().setDraining(draining);
        next.setDrainedBy(draining ? client() : ByteString.EMPTY)
                .setReason(draining ? instance.getMetadataOrDefault(Instances.DRAIN_REASON, "") : "");
        ownDraining(next.getOwnDraining());
    }

    /** Records whether the instance drains itself, for example because it is not ready. That outlasts the operator's drain. */
    void ownDraining(boolean draining) {
        next.setOwnDraining(draining && next.getSettings().getDraining());
    }

    /** Records the weight that the instance asks for. An adapter may only be repeating the operator's. */
    void ownWeight(int weight) {
        int override = next.getSettings().getWeight();
        if (override != 0 && override != weight) {
            next.setOwnWeight(weight);
        }
    }

    /** Applies an update, and returns the changed instance with its own drain or weight if the operator's has ended. */
    Instance update(UpdateInstanceRequest change, LiveInstance live, Instance changed) {
        if (!change.getRef().getRegistration().isEmpty()) {
            ownWeight(changed.getWeight());
            if (change.hasDraining()) {
                ownDraining(change.getDraining());
            }
            return changed;
        }
        Instance before = live.instance();
        Instance.Builder restored = changed.toBuilder();
        if (change.hasDraining()) {
            boolean drainsItself = next.getSettings().getDraining()
                    ? next.getOwnDraining()
                    : before.getDraining() && !live.registration().isEmpty();
            restored.setDraining(change.getDraining() || next.getOwnDraining());
            drain(change.getDraining(), changed);
            ownDraining(drainsItself);
        }
        int own = next.getSettings().getWeight() == 0 ? before.getWeight() : next.getOwnWeight();
        if (change.hasWeight()) {
            next.setOwnWeight(own).setWeightedBy(client()).getSettingsBuilder().setWeight(change.getWeight());
        } else if (change.getResetWeight()) {
            clearWeight();
            restored.setWeight(own);
        }
        return restored.build();
    }

    private void clearWeight() {
        next.clearOwnWeight().clearWeightedBy().getSettingsBuilder().clearWeight();
    }

    /** The instance with the operator's settings. */
    Instance merged(Instance own) {
        if (isEmpty()) {
            return own;
        }
        Instance.Builder merged = own.toBuilder()
                .setDraining(own.getDraining() || next.getSettings().getDraining());
        if (next.getSettings().getWeight() != 0) {
            merged.setWeight(next.getSettings().getWeight());
        }
        if (!next.getReason().isEmpty()
                && !own.containsMetadata(Instances.DRAIN_REASON)
                && own.getMetadataCount() < Limits.INSTANCE_METADATA) {
            merged.putMetadata(Instances.DRAIN_REASON, next.getReason());
        }
        return merged.build();
    }

    /** The record of the instance with the settings. */
    InstanceRecord record(Instance own, String registration) {
        InstanceRecord.Builder record = InstanceRecord.newBuilder()
                .setInstance(merged(own))
                .setRegistration(registration)
                .setFromAddress(caller.address())
                .setFromInterface(caller.recordedVia());
        if (!isEmpty()) {
            record.setOverride(next.getSettings());
        }
        return record.build();
    }

    /** Writes the instance and the settings. */
    RecordCommand put(RecordCommand command, Instance own, String registration) {
        command.whenModifiedAt(key.overrideRecord(), stored.revision());
        if (move != null) {
            move.accept(command);
        }
        if (isChanged()) {
            write(command);
        }
        return command.put(key.instanceRecord(), record(own, registration));
    }

    /**
     * Starts the retention of the settings. Those that the removing client made itself were part of its shutdown, and end.
     * Consul's maintenance mode and Eureka's override end in the same way on the real servers.
     */
    RecordCommand remove(RecordCommand command) {

        ByteString client = client();
        if (!client.isEmpty() && client.equals(next.getDrainedBy())) {
            drain(false, Instance.getDefaultInstance());
        }
        if (!client.isEmpty() && client.equals(next.getWeightedBy())) {
            clearWeight();
        }
        command.whenModifiedAt(key.overrideRecord(), stored.revision());
        if (isChanged()) {
            write(command);
        } else if (!isEmpty()) {
            command.touch(key.overrideRecord());
        }
        return command;
    }

    boolean isChanged() {
        return isEmpty() ? stored.revision() != 0 : !next.build().equals(stored.value());
    }

    private void write(RecordCommand command) {
        if (isEmpty()) {
            command.delete(key.overrideRecord());
        } else {
            command.put(key.overrideRecord(), next.build());
        }
    }

    private boolean isEmpty() {
        return !next.getSettings().getDraining() && next.getSettings().getWeight() == 0;
    }

    private ByteString client() {
        OperationId operation = caller.operation();
        if (operation == null && ADAPTERS.contains(caller.via())) {
            return ByteString.copyFromUtf8(caller.via());
        }
        return operation == null
                ? ByteString.EMPTY
                : ByteString.copyFromUtf8(Long.toHexString(operation.getClientId()));
    }
}
