package dev.store.server.backup.restore;

import dev.store.api.v1.Check;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServiceSummary;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.CheckRecord;
import dev.store.raft.v1.InstanceRecord;
import dev.store.raft.v1.OverrideRecord;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.request.InstanceKey;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The part of a {@link NamespaceExport} that writes the files {@code instances} and {@code policies}. */
record ServiceExport(NamespaceExport export, Predicate<String> services) {

    /** Writes the persistent instances, and the records of their nodes. */
    void instances() throws IOException {
        Set<InstanceKey> nodes = new TreeSet<>();
        try (OutputStream out = export.create("instances");
                KeyspaceView.KeyCursor rows = export.scan(RecordKind.INSTANCE)) {
            while (rows.next()) {
                Instance instance =
                        InstanceRecord.parseFrom(rows.keyRecord().value()).getInstance();
                boolean copy = RegionNames.isCopy(
                        InstanceKey.of(ScopedKey.key(rows.scopedKey())).service());
                if (!copy && instance.getTtlMs() == 0 && services.test(instance.getService())) {
                    state(rows.keyRecord()).writeDelimitedTo(out);
                    nodes.add(InstanceKey.of(Instances.nodeRef(Instances.host(instance))));
                }
            }
            for (InstanceKey node : nodes) {
                Optional<KeyRecord> row = export.row(node.instanceRecord());
                if (row.isPresent() && !services.test(Instances.NODES)) {
                    state(row.get()).writeDelimitedTo(out);
                }
            }
        }
    }

    /** The instance with its own weight, and with the results of the checks that no probe or heartbeat would report again. */
    private InstanceState state(KeyRecord row) throws IOException {
        InstanceRecord stored = InstanceRecord.parseFrom(row.value());
        InstanceKey key = InstanceKey.of(stored.getInstance());
        InstanceState.Builder state = InstanceState.newBuilder()
                .setInstance(stored.getInstance())
                .setOverride(stored.getOverride())
                .setModRevision(row.modRevision())
                .setRegisteredAtMs(row.createdAtMs());
        Optional<KeyRecord> override = export.row(key.overrideRecord());
        if (override.isPresent() && stored.getOverride().getWeight() != 0) {
            state.getInstanceBuilder()
                    .setWeight(OverrideRecord.parseFrom(override.get().value()).getOwnWeight());
        }
        for (Check check : stored.getInstance().getChecksList()) {
            Optional<KeyRecord> reported = export.row(key.checkRecord(check.getName()));
            if (reported.isPresent()
                    && check.hasReported()
                    && check.getReported().getTtlMs() == 0) {
                CheckRecord result = CheckRecord.parseFrom(reported.get().value());
                state.addChecksBuilder()
                        .setName(check.getName())
                        .setStatus(result.getStatus())
                        .setOutput(result.getOutput());
            }
        }
        return state.build();
    }

    void policies() throws IOException {
        try (OutputStream out = export.create("policies");
                KeyspaceView.KeyCursor rows = export.scan(RecordKind.SERVICE)) {
            while (rows.next()) {
                String name =
                        RecordKey.parts(ScopedKey.key(rows.scopedKey()), 1).get(0);
                ServiceRecord service = ServiceRecord.parseFrom(rows.keyRecord().value());
                if (service.hasPolicy() && services.test(name)) {
                    ServiceSummary.newBuilder()
                            .setService(name)
                            .setPolicy(service.getPolicy())
                            .build()
                            .writeDelimitedTo(out);
                }
            }
        }
    }
}
