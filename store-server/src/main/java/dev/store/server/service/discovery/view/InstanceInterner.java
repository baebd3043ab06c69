package dev.store.server.service.discovery.view;

import dev.store.api.v1.Instance;
import dev.store.raft.v1.InstanceRecord;
import dev.store.server.service.discovery.request.InstanceKey;
import java.util.HashMap;
import java.util.Map;

/**
 * Interns the values that many instances share: versions, zones, ports, checks and metadata names. This halves the
 * memory of a registry with thousands of instances. Used only by the view thread.
 */
final class InstanceInterner {
    /** The table is cleared at this size, because most of its values are then not shared. */
    private static final int MAX_ENTRIES = 10_000;

    private static final int TEXT_CHARACTERS = 128;

    private final Map<Object, Object> known = new HashMap<>();

    /** Returns an equal record whose parts are interned. */
    InstanceRecord of(InstanceKey key, InstanceRecord record) {
        Instance read = record.getInstance();
        Instance.Builder instance = read.toBuilder()
                .setService(intern(key.service()))
                .setNode(key.node())
                .setId(intern(key.id()))
                .setAddress(intern(read.getAddress()))
                .setVersion(intern(read.getVersion()))
                .setZone(intern(read.getZone()))
                .setRegion(intern(read.getRegion()))
                .setHost(intern(read.getHost()))
                .clearAdapterFields()
                .clearTags()
                .clearMetadata();
        for (int i = 0; i < read.getPortsCount(); i++) {
            instance.setPorts(i, intern(read.getPorts(i)));
        }
        for (int i = 0; i < read.getChecksCount(); i++) {
            instance.setChecks(i, intern(read.getChecks(i)));
        }
        read.getTagsList().forEach(tag -> instance.addTags(intern(tag)));
        read.getMetadataMap().forEach((name, value) -> instance.putMetadata(intern(name), intern(value)));
        read.getAdapterFieldsMap().forEach((name, value) -> instance.putAdapterFields(intern(name), intern(value)));
        return record.toBuilder()
                .setInstance(instance)
                .setFromAddress(intern(record.getFromAddress()))
                .setFromInterface(intern(record.getFromInterface()))
                .build();
    }

    /** Returns the canonical instance of a value. */
    @SuppressWarnings("unchecked") // Equal strings, ports and checks have the same class.
    private <T> T intern(T part) {
        if (part instanceof String text && text.length() > TEXT_CHARACTERS) {
            return part;
        }
        if (known.size() >= MAX_ENTRIES) {
            known.clear();
        }
        Object first = known.putIfAbsent(part, part);
        return first == null ? part : (T) first;
    }
}
