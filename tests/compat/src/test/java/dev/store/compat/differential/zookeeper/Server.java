package dev.store.compat.differential.zookeeper;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** One side of a comparison: the ports of a ZooKeeper or a Store cluster, and the test's named clients of it. */
final class Server {
    private static final Request BARRIER = Requests.ofPath(Opcode.SYNC, "/");
    private static final String BARRIER_RESPONSE = "SYNC OK '/'";
    private static final Set<Opcode> READS = EnumSet.of(
            Opcode.EXISTS,
            Opcode.GET_DATA,
            Opcode.GET_ACL,
            Opcode.GET_CHILDREN,
            Opcode.GET_CHILDREN2,
            Opcode.MULTI_READ,
            Opcode.ADD_WATCH,
            Opcode.CHECK_WATCHES);

    private final List<Integer> ports;
    private final Normalizer names = new Normalizer();
    private final Map<String, Client> clients = new LinkedHashMap<>();
    private int connections;

    Server(List<Integer> ports) {
        this.ports = List.copyOf(ports);
    }

    /** The port for a new connection. The members take turns. */
    int nextPort() {
        return ports.get(connections++ % ports.size());
    }

    void nextStep() {
        names.nextStep();
    }

    Client client(String name) {
        return Objects.requireNonNull(clients.get(name), name);
    }

    /** Connects a client to the next member, and describes the response. It replaces an earlier client of that name. */
    String connect(String name, Handshake handshake) {
        Client client = new Client(name, nextPort(), names);
        Client earlier = clients.put(name, client);
        if (earlier != null) {
            earlier.close();
        }
        return client.connect(handshake);
    }

    /** A new session that takes no part in other steps, for a scenario in which the two servers show different zxids. */
    Client separateClient() {
        Client client = new Client("separate", nextPort(), new Normalizer());
        client.connect(Handshake.NEW);
        client.call(BARRIER);
        return client;
    }

    /** Sends requests of one client in one write, and returns all that any client receives because of them. */
    List<String> call(String name, Request... requests) {
        List<String> lines = new ArrayList<>();
        client(name).call(requests).forEach(line -> lines.add(name + ": " + line));
        if (!Stream.of(requests).map(Request::opcode).allMatch(READS::contains)) {
            lines.addAll(drain());
        }
        return lines;
    }

    /**
     * Returns the events and closed connections that the clients have not yet seen. Each client sends a sync, whose response must
     * follow the events of all earlier writes. So a missing event is detected without a timeout, and no later read is stale.
     */
    List<String> drain() {
        clients.values().stream().filter(Client::isOpen).forEach(client -> client.send(List.of(BARRIER)));
        List<String> lines = new ArrayList<>();
        clients.forEach((name, client) -> client.receive().stream()
                .filter(line -> !line.equals(BARRIER_RESPONSE))
                .forEach(line -> lines.add(name + ": " + line)));
        return lines;
    }

    /** Closes all clients, and the sessions of those that are connected. */
    void closeClients() {
        for (Client client : clients.values()) {
            try (client) {
                if (client.isOpen()) {
                    client.call(Requests.withoutBody(Opcode.CLOSE_SESSION));
                }
            }
        }
        clients.clear();
    }
}
