package dev.store.server.service.discovery;

import dev.store.api.v1.Instance;
import dev.store.raft.v1.InstanceRecord;
import java.util.HashMap;
import java.util.Map;

/**
 * Interns the values that many instances share: versions, zones, ports, checks and metadata names. This halves the
 * memory of a registry with thousands of instances. Used only by the view thread.
 */
final class SharedParts {
    /** The table is cleared at this size, because most of its values are then not shared. */
    private static final int MOST = 10_000;

    private static final int TEXT_CHARACTERS = 128;

    private final Map<Object, Object> known = new HashMap<>();

    /** Returns an equal record whose parts are interned. */
    InstanceRecord of(InstanceKey key, InstanceRecord record) {
        Instance read = record.getInstance();
        Instance.Builder instance = read.toBuilder()
                .setService(one(key.service()))
                .setNode(key.node())
                .setId(one(key.id()))
                .setAddress(one(read.getAddress()))
                .setVersion(one(read.getVersion()))
                .setZone(one(read.getZone()))
                .setRegion(one(read.getRegion()))
                .setHost(one(read.getHost()))
                .clearAdapterFields()
                .clearTags()
                .clearMetadata();
        for (int i = 0; i < read.getPortsCount(); i++) {
            instance.setPorts(i, one(read.getPorts(i)));
        }
        for (int i = 0; i < read.getChecksCount(); i++) {
            instance.setChecks(i, one(read.getChecks(i)));
        }
        read.getTagsList().forEach(tag -> instance.addTags(one(tag)));
        read.getMetadataMap().forEach((name, value) -> instance.putMetadata(one(name), one(value)));
        read.getAdapterFieldsMap().forEach((name, value) -> instance.putAdapterFields(one(name), one(value)));
        return record.toBuilder()
                .setInstance(instance)
                .setFromAddress(one(record.getFromAddress()))
                .setFromInterface(one(record.getFromInterface()))
                .build();
    }

    /** Returns the canonical instance of a value. */
    @SuppressWarnings("unchecked") // Equal strings, ports and checks have the same class.
    private <T> T one(T part) {
        if (part instanceof String text && text.length() > TEXT_CHARACTERS) {
            return part;
        }
        if (known.size() >= MOST) {
            known.clear();
        }
        Object first = known.putIfAbsent(part, part);
        return first == null ? part : (T) first;
    }
}
