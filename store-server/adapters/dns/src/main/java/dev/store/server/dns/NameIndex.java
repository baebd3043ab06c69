package dev.store.server.dns;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An index of a namespace's names for suffix and reverse lookups: which names end in given labels, and which name has
 * an address. One thread builds it, and it does not change afterwards.
 */
final class NameIndex {
    static final NameIndex EMPTY = new NameIndex();

    /** Names with dots. Each key is a name in lower case and backwards, so that names with a common suffix are adjacent. */
    private final NavigableMap<String, String> dottedServices = new TreeMap<>();

    private final NavigableMap<String, String> dottedNodes = new TreeMap<>();
    private final Map<InetAddress, String> nodeByAddress = new HashMap<>();
    private final Map<InetAddress, String> serviceByAddress = new HashMap<>();

    void addService(ResolvedService service) {
        addDotted(dottedServices, service.name());
        for (InstanceState state : service.instances()) {
            Instance instance = state.getInstance();
            addNode(instance, Instances.nodeAddress(state));
            if (Instances.hasOwnAddress(instance)) {
                addAddress(serviceByAddress, instance.getAddress(), service.name());
            }
        }
    }

    void addNode(Instance onNode, String address) {
        addDotted(dottedNodes, Instances.host(onNode));
        addAddress(nodeByAddress, address, Instances.host(onNode));
    }

    private static void addDotted(Map<String, String> names, String name) {
        if (name.contains(".")) {
            names.put(key(name), name);
        }
    }

    /** Of several names with one address, the first in alphabetical order wins, as in Consul. */
    private static void addAddress(Map<InetAddress, String> names, String address, String name) {
        InetAddress parsed = DnsHost.parseAddress(address);
        if (parsed != null && DnsHost.isName(name)) {
            names.merge(parsed, name, (one, other) -> one.compareToIgnoreCase(other) <= 0 ? one : other);
        }
    }

    /** The services whose names are longer than these labels and end in them. */
    Collection<String> servicesBelow(String labels) {
        return below(dottedServices, labels);
    }

    boolean hasNodesBelow(String labels) {
        return !below(dottedNodes, labels).isEmpty();
    }

    /** The labels that name an address, such as {@code host-1.node}; null if no node or instance has it. */
    @Nullable
    String labelsOf(InetAddress address) {
        String node = nodeByAddress.get(address);
        String service = serviceByAddress.get(address);
        return node != null ? node + ".node" : service != null ? service + ".service" : null;
    }

    private static Collection<String> below(NavigableMap<String, String> names, String labels) {
        // The slash is the character after the dot.
        return names.subMap(key(labels) + '.', key(labels) + '/').values();
    }

    private static String key(String name) {
        return new StringBuilder(name.toLowerCase(Locale.ROOT)).reverse().toString();
    }
}
