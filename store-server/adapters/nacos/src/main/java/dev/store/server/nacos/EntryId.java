package dev.store.server.nacos;

import dev.store.api.nacos.NacosNames;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ConfigKey;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.names.EntryName;
import tools.jackson.databind.node.ObjectNode;

/**
 * A configuration entry, in the client's spelling and in Store's. Clients recognize an entry only in their own spelling.
 *
 * @param tenant the namespace as the client wrote it
 */
record EntryId(String tenant, String group, String dataId, EntryName name) {
    private static final int GROUP_CHARACTERS = 128;
    private static final int DATA_ID_CHARACTERS = 256;

    static EntryId of(NacosSettings settings, Fields request) {
        return of(settings, tenant(request), request.text("group", "groupName"), request.text("dataId"));
    }

    static EntryId of(NacosSettings settings, String tenant, String group, String dataId) {
        ConfigKey key = NacosNames.key(
                group.isEmpty() ? group : Fields.name("group", group, GROUP_CHARACTERS),
                Fields.name("dataId", dataId, DATA_ID_CHARACTERS));
        return new EntryId(tenant, group, dataId, EntryName.of(settings.namespace(tenant), key));
    }

    static String tenant(Fields request) {
        return request.text("tenant", "namespaceId");
    }

    ObjectNode writeTo(ObjectNode object) {
        return object.put("tenant", tenant).put("group", group).put("dataId", dataId);
    }

    RequiredPermission toRead() {
        return ConfigPermissions.readPermission(name);
    }

    RequiredPermission toWrite() {
        return ConfigPermissions.permission(AccessAction.ACCESS_ACTION_WRITE, name);
    }
}
