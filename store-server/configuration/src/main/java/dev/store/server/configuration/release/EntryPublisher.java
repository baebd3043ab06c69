package dev.store.server.configuration.release;

import dev.store.api.v1.ConfigEntry;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.configuration.content.rules.Publisher;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A publisher whose consents are read from the view of all entries. It serves one check, on one thread. */
final class EntryPublisher implements Publisher {
    private final ConfigView view;
    private final PermissionSet granted;
    private final Consumer<RequiredPermission> require;
    private final Set<String> consultedGroups = new TreeSet<>();

    EntryPublisher(ConfigView view, PermissionSet granted, Consumer<RequiredPermission> require) {
        this.view = view;
        this.granted = granted;
        this.require = require;
    }

    @Override
    public boolean has(RequiredPermission permission) {
        return granted.allows(permission);
    }

    @Override
    public void require(RequiredPermission permission) {
        require.accept(permission);
    }

    @Override
    public Map<String, String> labels(String namespace, String group, String name) {
        consultedGroups.add(group);
        EntryState state = view.entry(new EntryName(namespace, group, name));
        ConfigEntry newest = state == null ? null : state.current();
        return newest == null ? Map.of() : newest.getLabelsMap();
    }

    /** Makes a command fail if a consent in its namespace may have been withdrawn since a revision. */
    void guard(RecordCommand command, long revision) {
        consultedGroups.forEach(group -> command.whenNonePutAfter(RecordKey.of(RecordKind.CONFIG, group), revision));
    }
}
