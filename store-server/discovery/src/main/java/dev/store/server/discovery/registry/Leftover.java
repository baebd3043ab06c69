package dev.store.server.discovery.registry;

import com.google.protobuf.ByteString;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.InstanceIndex;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A record that outlives the instances that it was written for.
 *
 * @param revision when it was last written
 * @param users the key prefix of the records that need it, of which none exists
 */
record Leftover(String namespace, ByteString key, long revision, ByteString users) {
    private static final Map<String, String> AGENT_NODE = Map.of("consul.source", "agent");

    /** The services with neither an instance nor a policy. */
    static List<Leftover> services(ServiceView view) {
        List<Leftover> found = new ArrayList<>();
        for (String namespace : view.namespaces()) {
            view.unused(namespace)
                    .forEach((name, revision) -> found.add(new Leftover(
                            namespace, InstanceKey.serviceRecord(name), revision, InstanceKey.instanceRecords(name))));
        }
        return found;
    }

    /** The operators' settings of removed instances. */
    static List<Leftover> overrides(ServiceView view) {
        List<Leftover> found = new ArrayList<>();
        view.overrides().all().forEach((key, row) -> {
            if (view.find(key.namespace(), key.instance()) == null) {
                found.add(new Leftover(
                        key.namespace(),
                        key.instance().overrideRecord(),
                        row.revision(),
                        key.instance().instanceRecord()));
            }
        });
        return found;
    }

    /** The records that Consul's agent routes wrote for a host, which now has no check, no maintenance mode and no instance. */
    static List<Leftover> nodes(ServiceView view) {
        List<Leftover> found = new ArrayList<>();
        for (String namespace : view.namespaces()) {
            ServiceSnapshot nodes = view.service(namespace, Instances.NODES);
            for (LiveInstance node : nodes == null ? List.<LiveInstance>of() : nodes.instances()) {
                if (!node.hasChecks()
                        && !node.draining()
                        && !node.ephemeral()
                        && view.find(
                                        namespace,
                                        InstanceIndex.By.HOST,
                                        node.key().node())
                                .isEmpty()
                        && node.instance().getAdapterFieldsMap().equals(AGENT_NODE)) {
                    found.add(new Leftover(
                            namespace,
                            node.key().instanceRecord(),
                            node.modRevision(),
                            node.key().checkRecords()));
                }
            }
        }
        return found;
    }

    /** Adds the deletion to a command, which then does nothing if the record is used again. */
    void delete(RecordCommand command) {
        command.whenModifiedAt(key, revision).whenNoneStartsWith(users).delete(key);
    }
}
