package dev.store.server.configuration.model.names;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigKey;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import java.util.List;

/**
 * The full name of a configuration entry. An empty name stands for the whole group.
 *
 * @param namespace a validated namespace, never empty
 * @param group the group
 * @param name the name within the group
 */
public record EntryName(String namespace, String group, String name) implements Comparable<EntryName> {
    public static EntryName of(String namespace, ByteString recordKey) {
        List<String> parts = RecordKey.parts(recordKey, 2);
        return new EntryName(namespace, parts.get(0), parts.get(1));
    }

    public static EntryName of(String namespace, ConfigKey key) {
        return new EntryName(namespace, key.getGroup(), key.getName());
    }

    /** The key of the record of this kind. */
    public ByteString key(RecordKind kind) {
        return RecordKey.of(kind, group, name);
    }

    /** The key of a version. */
    public ByteString versionKey(long number) {
        return RecordKey.numbered(key(RecordKind.CONFIG_VERSION), number);
    }

    /** The key prefix of the group's records of this kind. */
    public ByteString groupPrefix(RecordKind kind) {
        return RecordKey.of(kind, group);
    }

    public EntryName wholeGroup() {
        return new EntryName(namespace, group, "");
    }

    public ConfigKey toKey() {
        return ConfigKey.newBuilder().setGroup(group).setName(name).build();
    }

    @Override
    public int compareTo(EntryName other) {
        int order = namespace.compareTo(other.namespace);
        order = order != 0 ? order : group.compareTo(other.group);
        return order != 0 ? order : name.compareTo(other.name);
    }

    /** For messages: {@code group/name}. */
    @Override
    public String toString() {
        return name.isEmpty() ? group : group + "/" + name;
    }
}
