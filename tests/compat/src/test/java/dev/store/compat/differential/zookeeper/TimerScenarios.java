package dev.store.compat.differential.zookeeper;

import static dev.store.compat.differential.zookeeper.Requests.PERSISTENT_WATCH;
import static dev.store.compat.differential.zookeeper.Requests.RECURSIVE_WATCH;
import static dev.store.compat.differential.zookeeper.Requests.addWatch;
import static dev.store.compat.differential.zookeeper.Requests.createNode;
import static dev.store.compat.differential.zookeeper.Requests.createTtl;
import static dev.store.compat.differential.zookeeper.Requests.delete;
import static dev.store.compat.differential.zookeeper.Requests.getChildren;
import static dev.store.compat.differential.zookeeper.Requests.multi;
import static dev.store.compat.differential.zookeeper.Requests.setData;
import static dev.store.compat.differential.zookeeper.Requests.withoutBody;

import java.util.ArrayList;
import java.util.List;

/** Fixed scenarios in which a server deletes nodes by itself. The servers must have {@link Timing#FAST}. */
final class TimerScenarios {
    private static final int TTL_MILLIS = 1_000;

    private final Mirror mirror;

    TimerScenarios(Mirror mirror) {
        this.mirror = mirror;
    }

    /** A container is deleted when it has had a child and has none. */
    void containers() {
        mirror.connect("A", "W");
        mirror.each(
                "A",
                createNode("/c"),
                createNode("/c/unused", NodeKind.CONTAINER),
                createNode("/c/used", NodeKind.CONTAINER));
        mirror.each(
                "A",
                createNode("/c/used/a"),
                createNode("/c/outer", NodeKind.CONTAINER),
                createNode("/c/outer/inner", NodeKind.CONTAINER));
        mirror.each("A", createNode("/c/outer/inner/a"), createNode("/c/owned", NodeKind.CONTAINER));
        mirror.each("W", addWatch("/c", RECURSIVE_WATCH), addWatch("/c", PERSISTENT_WATCH));
        awaitEvents(4, "A", delete("/c/outer/inner/a"));
        mirror.connect("E");
        mirror.each("E", createNode("/c/owned/a", NodeKind.EPHEMERAL));
        awaitEvents(3, "E", withoutBody(Opcode.CLOSE_SESSION));
        mirror.each("A", getChildren("/c"), getChildren("/c/unused"), getChildren("/c/used"));
    }

    /** A TTL node is deleted when it has no children and was not changed for its TTL. */
    void ttlNodes() {
        mirror.connect("A", "W");
        mirror.each(
                "A",
                createNode("/t"),
                createNode("/t/long", NodeKind.TTL),
                multi(ttl("/t/parent", NodeKind.TTL), createNode("/t/parent/a")));
        mirror.each("W", addWatch("/t", RECURSIVE_WATCH));
        awaitExpiry(2, ttl("/t/s", NodeKind.SEQUENTIAL_TTL));
        mirror.each("A", getChildren("/t"));
        // The parent is older than its TTL by now. The change starts the TTL again.
        awaitExpiry(3, multi(setData("/t/parent", "changed"), delete("/t/parent/a")));
        mirror.each("A", getChildren("/t"));
    }

    /** A session expires when its client is silent, whether or not the connection is open. */
    void expiry() {
        mirror.connect("A", "W");
        mirror.each("A", createNode("/e"));
        mirror.each("W", addWatch("/e", RECURSIVE_WATCH), addWatch("/e", PERSISTENT_WATCH));
        mirror.same("a silent session", server -> {
            List<String> lines = new ArrayList<>(List.of(server.connect("S", Handshake.NEW.withTimeout(4_000))));
            lines.addAll(eventsAfter(server, 4, "S", createNode("/e/a", NodeKind.EPHEMERAL)));
            lines.add(server.client("S").next());
            lines.add(server.connect("S", server.client("S").resumption()));
            lines.addAll(server.drain());
            return lines;
        });
        mirror.each("A", getChildren("/e"));
    }

    private static Request ttl(String path, NodeKind kind) {
        return createTtl(path, kind.flag(), "v", Acls.OPEN, TTL_MILLIS);
    }

    /** The last of the events must come no sooner than the TTL after the request. */
    private void awaitExpiry(int events, Request request) {
        mirror.same(request.toString(), server -> {
            long startMillis = System.currentTimeMillis();
            List<String> lines = eventsAfter(server, events, "A", request);
            lines.add("early=" + (System.currentTimeMillis() - startMillis < TTL_MILLIS));
            return lines;
        });
    }

    private void awaitEvents(int count, String client, Request... requests) {
        mirror.same(client + ": " + List.of(requests), server -> {
            List<String> lines = eventsAfter(server, count, client, requests);
            lines.addAll(server.drain());
            return lines;
        });
    }

    /** Sends requests, and waits until the client W has received a number of events. */
    private static List<String> eventsAfter(Server server, int count, String client, Request... requests) {
        List<String> lines = new ArrayList<>(server.client(client).call(requests));
        for (int i = 0; i < count; i++) {
            lines.add(server.client("W").next());
        }
        return lines;
    }
}
