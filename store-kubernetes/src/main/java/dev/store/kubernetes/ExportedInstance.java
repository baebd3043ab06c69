package dev.store.kubernetes;

import com.google.common.net.InetAddresses;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ResolveResponse;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A Store instance in the terms of Kubernetes and Istio.
 *
 * @param address a canonical IP address, or a host name in lower case
 * @param ports the ports with their Kubernetes names, in the order of the registration
 * @param serving whether Store's own clients treat the instance as healthy
 */
record ExportedInstance(Instance instance, String address, List<Port> ports, boolean serving) {
    private static final int ISTIO_PORT_CHARACTERS = 62;

    /**
     * Selects the instances to export. The API server rejects a whole slice for one bad address, so those are left out.
     * Instances that came from this cluster are left out too, which prevents loops.
     *
     * @param forIstio whether the address may be a host name, and port names must be shorter
     */
    static List<ExportedInstance> select(
            ResolveResponse service, Ownership ownership, boolean forIstio, Problems problems) {
        List<ExportedInstance> selected = new ArrayList<>();
        for (InstanceState state : service.getInstancesList()) {
            Instance instance = state.getInstance();
            if (ownership.owns(instance)) {
                continue;
            }
            String name = "the instance " + instance.getNode() + "/" + instance.getId();
            String address = usableAddress(instance.getAddress(), forIstio);
            if (address == null) {
                problems.add(
                        "InstanceSkipped",
                        name + " has the address " + instance.getAddress() + " (expected: a routable IP address"
                                + (forIstio ? " or a host name)" : ")"));
            } else if (instance.getPortsCount() == 0) {
                problems.add("InstanceSkipped", name + " has no port");
            } else {
                boolean starting = state.getChecksList().stream().anyMatch(CheckState::getNeverWell);
                boolean serving = state.getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL
                        || (service.getProtected() && !starting);
                selected.add(
                        new ExportedInstance(instance, address, renamedPorts(instance, forIstio, problems), serving));
            }
        }
        return selected;
    }

    Port firstPort() {
        return ports.get(0);
    }

    /** A caller that names no version reaches only the service's default version, if there is one. */
    ExportedInstance servingOnly(String version) {
        return version.isEmpty() || version.equals(instance.getVersion())
                ? this
                : new ExportedInstance(instance, address, ports, false);
    }

    boolean ready() {
        return serving && !instance.getDraining();
    }

    private static @Nullable String usableAddress(String address, boolean forIstio) {
        if (address.contains("%")) {
            return null; // An IPv6 scope has no meaning on another host.
        }
        if (InetAddresses.isInetAddress(address)) {
            InetAddress ip = InetAddresses.forString(address);
            boolean special = ip.isLoopbackAddress()
                    || ip.isAnyLocalAddress()
                    || ip.isLinkLocalAddress()
                    || ip.isMulticastAddress();
            return special ? null : InetAddresses.toAddrString(ip);
        }
        String host = address.toLowerCase(Locale.ROOT);
        boolean valid = Names.isHostName(host) && !host.matches("localhost|(.*\\.)?[0-9]+");
        return forIstio && valid ? host : null;
    }

    private static List<Port> renamedPorts(Instance instance, boolean forIstio, Problems problems) {
        Map<String, Port> byName = new LinkedHashMap<>();
        for (Port port : instance.getPortsList()) {
            String name = port.getName().isEmpty() ? ExportedPorts.DEFAULT : Names.dnsLabel(port.getName());
            if (forIstio) {
                name = Names.shorten(name, ISTIO_PORT_CHARACTERS);
            }
            if (byName.putIfAbsent(name, port.toBuilder().setName(name).build()) != null) {
                problems.add("PortSkipped", "the port " + port.getName() + " and another port both map to " + name);
            }
        }
        return List.copyOf(byName.values());
    }
}
