package dev.store.server.nacos;

import dev.store.api.nacos.NacosNames;
import dev.store.api.v1.AccessKind;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;

/**
 * A service, in the client's spelling and in Store's.
 *
 * @param namespaceId the namespace as the client wrote it
 * @param name the name without its group
 */
record ServiceId(String namespaceId, String group, String name, Key key) {
    private static final int GROUP_CHARACTERS = 128;
    private static final int NAME_CHARACTERS = 512;

    /** Store's names of a service. */
    record Key(String namespace, String service) {}

    /** Reads the fields of either protocol. A group in front of the name takes precedence. */
    static ServiceId of(NacosSettings settings, Fields request) {
        String name = request.text("serviceName");
        int separator = name.indexOf(NacosNames.GROUP_SEPARATOR);
        String group = separator < 0
                ? group(request)
                : Fields.name("groupName", name.substring(0, separator), GROUP_CHARACTERS);
        name = Fields.name("serviceName", separator < 0 ? name : name.substring(separator + 2), NAME_CHARACTERS);
        if (name.contains(NacosNames.GROUP_SEPARATOR) || group.contains(NacosNames.GROUP_SEPARATOR)) {
            throw Fields.invalid("serviceName", request.text("serviceName"), "NAME or GROUP@@NAME");
        }
        String namespaceId = namespaceId(request);
        return new ServiceId(
                namespaceId, group, name, new Key(settings.namespace(namespaceId), NacosNames.service(group, name)));
    }

    static String namespaceId(Fields request) {
        return request.text("namespace", "namespaceId");
    }

    static String group(Fields request) {
        return request.has("groupName")
                ? Fields.name("groupName", request.text("groupName"), GROUP_CHARACTERS)
                : NacosNames.DEFAULT_GROUP;
    }

    String groupedName() {
        return group + NacosNames.GROUP_SEPARATOR + name;
    }

    RequiredPermission toRead() {
        return RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, key.namespace(), NameRange.of(key.service()));
    }

    RequiredPermission toWrite() {
        return RequiredPermission.write(AccessKind.ACCESS_KIND_SERVICES, key.namespace(), NameRange.of(key.service()));
    }
}
