package dev.store.harness;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A network in which each node has its own network namespace and address. A bridge connects the nodes and the test
 * harness.
 *
 * <p>Packets are dropped as they enter or leave the bridge, by one classic BPF program per pair of nodes and direction.
 * Neither side is notified of a drop, whereas a rejecting route would return an error immediately.
 */
public final class NamespaceNetwork implements Network {
    /** The client port of every node. */
    public static final int CLIENT_PORT = 7400;
    /** The Raft port of every node. */
    public static final int RAFT_PORT = 7401;

    private static final int ZOOKEEPER_PORT = 7404;
    private static final int BLOCKED_AFTER_MILLIS = 300;
    private static final String HARNESS_HOST_PART = "254";
    private static final Pattern DROPPED = Pattern.compile("dropped (\\d+)");
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final String id;
    private final String bridge;
    private final String subnet;
    /** The address of each node, by name. */
    private final Map<String, String> hosts = new LinkedHashMap<>();
    /** The number of addresses assigned. None is reused, so that a stale address never leads to a different node. */
    private int addresses;

    private NamespaceNetwork(String id, String subnet) {
        this.id = id;
        this.bridge = "jb" + id;
        this.subnet = subnet;
    }

    /** The reason why network namespaces are unavailable on this machine, or an empty string if they are available. */
    public static String unavailableReason() {
        return Probe.UNAVAILABLE_REASON;
    }

    /** Tests once, on first use, whether a namespace can be created. */
    private static final class Probe {
        static final String UNAVAILABLE_REASON = tryIt();

        private static String tryIt() {
            if (!Shell.isRoot()) {
                return "network namespaces need root";
            }
            if (!Shell.has("ip") || !Shell.has("tc")) {
                return "network namespaces need ip and tc (package iproute2)";
            }
            String name = "sj" + ProcessHandle.current().pid() + "-probe";
            if (!Shell.succeeds("ip", "netns", "add", name)) {
                return "the kernel refuses to create network namespaces";
            }
            return Shell.succeeds("ip", "netns", "del", name) ? "" : "cannot delete a network namespace";
        }
    }

    /** Creates a bridge without nodes. */
    static NamespaceNetwork create() {
        String id = ProcessHandle.current().pid() + "x" + NUMBERS.incrementAndGet();
        String taken = Shell.run("ip", "-o", "-4", "addr", "show");
        String subnet;
        do {
            subnet = "10." + ThreadLocalRandom.current().nextInt(200, 250) + "."
                    + ThreadLocalRandom.current().nextInt(1, 250) + ".";
        } while (taken.contains(" " + subnet));
        NamespaceNetwork made = new NamespaceNetwork(id, subnet);
        try {
            Shell.run("ip", "link", "add", made.bridge, "type", "bridge", "forward_delay", "0");
            Shell.run("ip", "addr", "add", subnet + HARNESS_HOST_PART + "/24", "dev", made.bridge);
            Shell.run("ip", "link", "set", made.bridge, "up");
            return made;
        } catch (HarnessException e) {
            made.close();
            throw e;
        }
    }

    @Override
    public synchronized NodeAddress place(String node) {
        String host = hosts.computeIfAbsent(node, name -> newHost());
        String space = space(node);
        Shell.run("ip", "netns", "add", space);
        Shell.run("ip", "link", "add", port(node), "type", "veth", "peer", "name", "eth0", "netns", space);
        Shell.run("ip", "link", "set", port(node), "master", bridge);
        Shell.run("ip", "link", "set", port(node), "up");
        Shell.run("ip", "-n", space, "addr", "add", host + "/24", "dev", "eth0");
        Shell.run("ip", "-n", space, "link", "set", "lo", "up");
        Shell.run("ip", "-n", space, "link", "set", "eth0", "up");
        Shell.run("tc", "qdisc", "add", "dev", port(node), "clsact");
        return place(node, host);
    }

    private NodeAddress place(String node, String host) {
        return new NodeAddress(
                host, CLIENT_PORT, RAFT_PORT, ZOOKEEPER_PORT, List.of("ip", "netns", "exec", space(node)));
    }

    /**
     * A network namespace for a client program. The program can reach only the nodes, other such programs and the test harness.
     *
     * @param launch the command prefix that starts a process in the namespace
     */
    public record ClientHost(String address, List<String> launch) {}

    /** Creates a namespace for a client program, which lasts until the network is closed. */
    public synchronized ClientHost placeClient() {
        NodeAddress placed = place("c" + addresses);
        return new ClientHost(placed.host(), placed.launch());
    }

    private String newHost() {
        addresses++;
        if (addresses >= Integer.parseInt(HARNESS_HOST_PART)) {
            throw new HarnessException("no address is left in " + subnet + "0/24");
        }
        return subnet + addresses;
    }

    @Override
    public synchronized NodeAddress move(String node) {
        String host = newHost();
        String before = String.valueOf(hosts.put(node, host));
        // Delete before adding: deleting the primary address of a subnet makes the kernel delete the others too.
        Shell.run("ip", "-n", space(node), "addr", "del", before + "/24", "dev", "eth0");
        Shell.run("ip", "-n", space(node), "addr", "add", host + "/24", "dev", "eth0");
        return place(node, host);
    }

    @Override
    public synchronized void leave(String node) {
        if (hosts.remove(node) != null) {
            remove(node);
        }
    }

    @Override
    public String harnessHost() {
        return subnet + HARNESS_HOST_PART;
    }

    /** Drops all packets from one node to another. The opposite direction is not affected. */
    public void cut(Node from, Node to) {
        dropPercent(from, to, 100);
    }

    /** Drops this percentage of the packets from one node to another, including those that go through proxies. */
    public void dropPercent(Node from, Node to, int percent) {
        long harness = number(harnessHost());
        filter(from, "ingress", PacketDropProgram.to(number(host(to)), harness, to.proxyPorts(), percent));
        if (!from.proxyPorts().isEmpty()) {
            // Also drop the responses on connections that {@code to} opened to the proxies of {@code from}.
            filter(to, "egress", PacketDropProgram.from(harness, from.proxyPorts(), percent));
        }
    }

    /** Drops all packets to one port of a node, as a wrong firewall rule does, and confirms that a connection times out. */
    public void block(Node node, int port) {
        filter(node, "egress", PacketDropProgram.toPort(port));
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host(node), port), BLOCKED_AFTER_MILLIS);
            throw new IneffectiveFaultException("port " + port + " of " + node + " is open: the fault had no effect");
        } catch (SocketTimeoutException expected) {
            // The port is blocked.
        } catch (IOException e) {
            throw new IneffectiveFaultException("port " + port + " of " + node + ": " + e + " (expected: a timeout)");
        }
    }

    /** Drops the packets that a node sends to the client port of another. Without proxies, all nodes use the same port. */
    public void blockCalls(Node from, Node to) {
        String endpoint = to.memberClientEndpoint();
        filter(
                from,
                "ingress",
                PacketDropProgram.toPort(Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1))));
    }

    /** Stops dropping packets. */
    public void heal() {
        for (String node : List.copyOf(hosts.keySet())) {
            // The command fails harmlessly if there is no filter.
            boolean _ = Shell.succeeds("tc", "filter", "del", "dev", port(node), "ingress");
            boolean _ = Shell.succeeds("tc", "filter", "del", "dev", port(node), "egress");
        }
    }

    /** The number of dropped packets that a node sent, that proxies sent to it, or that went to its blocked port. */
    public long dropped(Node node) {
        String shown = Shell.run("tc", "-s", "qdisc", "show", "dev", port(node.name()), "clsact");
        Matcher matcher = DROPPED.matcher(shown);
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    }

    @Override
    public void close() {
        List<String> nodes = new ArrayList<>(hosts.keySet());
        nodes.forEach(this::remove);
        hosts.clear();
        boolean _ = Shell.succeeds("ip", "link", "del", bridge);
    }

    private void remove(String node) {
        boolean _ = Shell.succeeds("ip", "netns", "del", space(node));
        // Deleting the namespace also deletes this end of the veth pair, but only after the kernel's cleanup.
        boolean _ = Shell.succeeds("ip", "link", "del", port(node));
    }

    private void filter(Node node, String direction, String program) {
        Shell.run("tc", "filter", "add", "dev", port(node.name()), direction, "bpf", "da", "bytecode", program);
    }

    private String space(String node) {
        return "sj" + id + "-" + node;
    }

    private String port(String node) {
        return "jv" + id + node;
    }

    private String host(Node node) {
        return hosts.getOrDefault(node.name(), "0.0.0.0");
    }

    private static long number(String host) {
        long number = 0;
        for (String part : host.split("\\.", -1)) {
            number = number * 256 + Long.parseLong(part);
        }
        return number;
    }
}
